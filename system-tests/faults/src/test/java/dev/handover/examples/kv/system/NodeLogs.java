package dev.handover.examples.kv.system;

import dev.handover.examples.kv.KvNode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads what the nodes say about themselves, as it comes. */
final class NodeLogs {
    private static final Pattern LEADS =
            Pattern.compile("\\[(\\w+) (\\w+)] (?:RECONCILING in |LEADER in |(?=epoch \\d+: leader \\2/))epoch (\\d+)");
    private static final Pattern NEVER = Pattern.compile(
            "Invariant broken|has died, and the process|The application failed|OutOfMemory|Exception in thread|ERROR ");

    /** Errors that disk faults and refused directories cause, and an orderly stop while ZooKeeper is away: its client says, too, that the end of the session was not confirmed. */
    private static final Pattern EXPECTED =
            Pattern.compile("has stopped itself and ends with 3: (?!Invariant)|Not closed within \\d+ s: stops as it is"
                    + "|ClientCnxn - Timeout error occurred for the packet .* header:: \\d+,-11 "
                    + "|(the voter of this node is silent|cannot start): .*No space left");

    private static final Pattern SILENT = Pattern.compile("\\[(\\w+)] the voter of this node is silent");

    /** Counted only if they occur, because they need voters. */
    private static final Map<String, Pattern> COUNTED_OF_VOTERS = Map.of(
            "voters' files set aside",
            Pattern.compile("is damaged, or an old copy"),
            "voters silent for a full disk",
            SILENT,
            "starts refused for a full disk",
            Pattern.compile("cannot start: .*No space left"));

    static final String JOURNALS = "journals made";

    private static final Map<String, Pattern> COUNTED = Map.of(
            JOURNALS,
            Pattern.compile("syncs logs together through the journal"),
            "logs damaged by what the journal had",
            Pattern.compile("the log was damaged: .*the journal"),
            "snapshots taken",
            Pattern.compile("snapshot at index \\d+ TAKEN"),
            "snapshots installed",
            Pattern.compile("snapshot at index \\d+ INSTALLED"),
            "damaged logs noticed and rebuilt",
            Pattern.compile("the log was damaged: "),
            "damaged snapshots noticed",
            Pattern.compile("set aside as .*\\.damaged"),
            "rolled-back directories refused",
            Pattern.compile("FAULTED: .*was rolled back or copied"),
            "orderly stops that were given up",
            Pattern.compile("Not closed within \\d+ s: stops as it is"),
            "take-overs",
            Pattern.compile("take-over SERVING"));

    private final Map<KvNode, Long> read = new HashMap<>();
    private final Map<String, String> leaders = new TreeMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private final Set<String> silent = new HashSet<>();
    private final List<String> findings = new ArrayList<>();

    /** Reads what is new. */
    void follow(List<KvNode> nodes) throws IOException {
        for (KvNode node : nodes) {
            for (String line : newLines(node)) {
                look(line);
            }
        }
    }

    private List<String> newLines(KvNode node) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(node.log().toFile(), "r")) {
            long from = read.getOrDefault(node, 0L);
            byte[] bytes = new byte[Math.toIntExact(file.length() - from)];
            file.seek(from);
            file.readFully(bytes);
            int end = bytes.length;
            while (end > 0 && bytes[end - 1] != '\n') {
                end--; // the last line is not complete
            }
            read.put(node, from + end);
            return new String(bytes, 0, end, StandardCharsets.UTF_8).lines().toList();
        }
    }

    void look(String line) {
        Matcher leads = LEADS.matcher(line);
        if (leads.find()) {
            String epoch = "epoch " + leads.group(3) + " of " + leads.group(1);
            String before = leaders.putIfAbsent(epoch, leads.group(2));
            if (before != null && !before.equals(leads.group(2))) {
                findings.add(epoch + " has two leaders, " + before + " and " + leads.group(2));
            }
        }
        if (line.contains(" DEBUG ")) {
            return; // routine steps are read only for their leaders
        }
        if (NEVER.matcher(line).find() && !EXPECTED.matcher(line).find()) {
            findings.add(line);
        }
        COUNTED.forEach(
                (name, pattern) -> counts.merge(name, pattern.matcher(line).find() ? 1 : 0, Integer::sum));
        COUNTED_OF_VOTERS.forEach((name, pattern) -> {
            if (pattern.matcher(line).find()) {
                counts.merge(name, 1, Integer::sum);
            }
        });
        Matcher voter = SILENT.matcher(line);
        if (voter.find()) {
            silent.add(voter.group(1));
        }
    }

    /** Returns whether the voter of this node has fallen silent since the last call. */
    boolean takeSilence(String node) {
        return silent.remove(node);
    }

    /** What must not happen. */
    List<String> findings() {
        return findings;
    }

    /** Epochs of which somebody has said to be the leader. */
    int epochs() {
        return leaders.size();
    }

    Map<String, Integer> counts() {
        return counts;
    }
}
