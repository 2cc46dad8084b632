package dev.handover.disposable;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What the {@link Workload}s of all pods had printed at one moment, and the checks of it. */
final class Ledger {
    private static final Set<String> KINDS =
            Set.of("put", "lock", "job", "begin", "failed", "alert", "read", "adding", "add");

    /**
     * One line.
     *
     * @param subject a key, a token, or the name of what has failed
     */
    record Entry(Pod pod, String kind, String subject, long begun, long ended, String detail) {
        static Entry of(Pod pod, String line) {
            String[] words = line.split(" ", 5);
            return new Entry(
                    pod,
                    words[0],
                    words[1],
                    Long.parseLong(words[2]),
                    Long.parseLong(words[3]),
                    words.length > 4 ? words[4] : "");
        }

        long token() {
            return Long.parseLong(subject);
        }

        double millis() {
            return (ended - begun) / 1e6;
        }

        @Override
        public String toString() {
            return "%s %s %s at %d ms for %.0f ms %s"
                    .formatted(pod.name(), kind, subject, begun / 1_000_000, millis(), detail);
        }
    }

    private final List<Pod> pods;
    private final List<Entry> entries = new ArrayList<>();

    Ledger(List<Pod> pods) {
        this.pods = List.copyOf(pods);
        for (Pod pod : pods) {
            pod.lines().stream()
                    .filter(line -> KINDS.contains(line.split(" ", 2)[0]))
                    .forEach(line -> entries.add(Entry.of(pod, line)));
        }
        entries.sort(Comparator.comparingLong(Entry::begun));
    }

    /** Returns the entries of one kind, in the order in which they began. */
    List<Entry> of(String kind) {
        return entries.stream().filter(entry -> entry.kind().equals(kind)).toList();
    }

    List<Entry> writesOtherThan(Collection<String> keys) {
        Set<String> present = new HashSet<>(keys);
        return of("put").stream()
                .filter(write -> !present.contains(write.subject()))
                .toList();
    }

    /** Returns the lines of all logs that contain the text. */
    List<String> logged(String text) {
        return pods.stream()
                .flatMap(pod ->
                        pod.log().stream().filter(line -> line.contains(text)).map(line -> pod.name() + " " + line))
                .toList();
    }

    /** Checks that there never were two owners of the lock or two leaders of the job, and that tokens have grown. */
    void checkTokens() {
        checkTokens("lock");
        checkTokens("job");
    }

    /** A token belongs to one pod, and is not confirmed by a call that began after a higher one was confirmed. */
    private void checkTokens(String kind) {
        List<Entry> calls = of(kind);
        assertThat(calls).as("confirmations of the " + kind).isNotEmpty();
        List<Entry> byEnd =
                calls.stream().sorted(Comparator.comparingLong(Entry::ended)).toList();
        Map<Long, Pod> holders = new HashMap<>();
        Entry highest = null;
        int next = 0;
        for (Entry call : calls) {
            for (; next < byEnd.size() && byEnd.get(next).ended() < call.begun(); next++) {
                highest = highest == null || byEnd.get(next).token() > highest.token() ? byEnd.get(next) : highest;
            }
            if (highest != null && call.token() < highest.token()) {
                throw new AssertionError("an old token was valid: " + call + ", after " + highest);
            }
            Pod holder = holders.computeIfAbsent(call.token(), token -> call.pod());
            if (holder != call.pod()) {
                throw new AssertionError(holder.name() + " had the same token as " + call);
            }
        }
    }

    /**
     * Checks that no addition was lost or applied twice, and that no read was stale. The pods must have ended: their
     * lines are collected one pod after the other, so a read could be included without the addition that it has seen.
     */
    void checkCounter() {
        List<Entry> calls = entries.stream()
                .filter(entry -> entry.kind().equals("add") || entry.kind().equals("read"))
                .toList();
        assertThat(of("add"))
                .as("additions")
                .isNotEmpty()
                .extracting(Entry::subject)
                .doesNotHaveDuplicates();
        List<Entry> byEnd =
                calls.stream().sorted(Comparator.comparingLong(Entry::ended)).toList();
        long seen = 0;
        int next = 0;
        for (Entry call : calls) {
            for (; next < byEnd.size() && byEnd.get(next).ended() < call.begun(); next++) {
                seen = Math.max(seen, byEnd.get(next).token());
            }
            if (call.token() < seen + (call.kind().equals("add") ? 1 : 0)) {
                throw new AssertionError(call + " has missed " + seen + ", which an earlier call had returned");
            }
        }
        List<Entry> attempts = of("adding");
        int begun = 0;
        for (Entry call : byEnd) {
            while (begun < attempts.size() && attempts.get(begun).begun() <= call.ended()) {
                begun++;
            }
            if (call.token() > begun) {
                throw new AssertionError(call + " exceeds the " + begun + " additions that had begun");
            }
        }
    }

    /** Checks that the job's task began again only after its pod was told to end. */
    void checkJobMovedOnlyWithItsLeader() {
        List<Entry> starts = of("begin");
        for (int i = 1; i < starts.size(); i++) {
            assertThat(starts.get(i - 1).pod().leftNanos())
                    .as("the end of the pod of %s, which is followed by %s", starts.get(i - 1), starts.get(i))
                    .isLessThan(starts.get(i).begun());
        }
    }
}
