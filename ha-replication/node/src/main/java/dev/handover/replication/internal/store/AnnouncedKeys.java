package dev.handover.replication.internal.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.register.internal.RecordRegisters;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import dev.handover.replication.register.internal.RegisterRecords;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The fingerprints of the keys that processes have announced in the configuration store: nodes in an attribute, and
 * tools in one record. Only a process that can write there becomes a peer. Any thread.
 *
 * <p>A key stays known after its announcement has ended, so that peers reconnect while the store is away, or after it
 * was emptied. That admits no one else, because the private key ends with its process.
 */
final class AnnouncedKeys {
    static final String ATTRIBUTE = "key-fingerprint";

    private static final Logger LOG = Loggers.of(AnnouncedKeys.class);

    /** The record with a line for each of the last runs of a tool, the newest first. */
    private static final String TOOL_RECORD = "tool-keys";

    private static final int MAX_TOOLS = 32;
    static final NodeId ANY_TOOL = NodeId.of(NodeId.TOOL + ".any");
    private static final int MAX_KNOWN = 4096;

    /** Longer than the time between two polls of a database. */
    private static final long WAIT_MILLIS = 3000;

    /** Each question about an unknown key reads once and waits, so strangers cause about 20 reads a second at most. */
    private static final int MAX_QUESTIONS = 64;

    private record Question(NodeId owner, String fingerprint, CompletableFuture<Boolean> answer) {}

    private final Environment environment;
    private final ConfigurationStore store;
    /**
     * The names under which each key was announced, the least recently used key first. A node that has met a rival has
     * two: its own and that of tools. Guarded by itself.
     */
    private final Map<String, Set<NodeId>> known = new LinkedHashMap<>(16, 0.75f, true);

    private final Queue<Question> questions = new ConcurrentLinkedQueue<>();

    AnnouncedKeys(Environment environment, ConfigurationStore store) {
        this.environment = environment;
        this.store = store;
    }

    /** Stores the key of a tool's run. It need not be removed, because later ones replace it. */
    CompletableFuture<Boolean> announceTool(String fingerprint) {
        return RecordRegisters.of(environment, store).change(RegisterRecords.PREFIX + TOOL_RECORD, present -> {
            List<String> lines = new ArrayList<>(List.of(fingerprint));
            linesOf(present.content()).stream().limit(MAX_TOOLS - 1).forEach(lines::add);
            return Decision.store(String.join("\n", lines).getBytes(US_ASCII), true);
        });
    }

    private static List<String> linesOf(byte @Nullable [] content) {
        return content == null
                ? List.of()
                : new String(content, US_ASCII).lines().toList();
    }

    void learn(Member member) {
        String fingerprint = member.attributes().get(ATTRIBUTE);
        if (fingerprint != null) {
            learn(member.node(), fingerprint);
        }
    }

    private void learn(NodeId owner, String fingerprint) {
        synchronized (known) {
            known.computeIfAbsent(fingerprint, any -> new HashSet<>()).add(owner);
            if (known.size() > MAX_KNOWN) {
                known.remove(known.keySet().iterator().next());
            }
        }
        for (Question question : questions) {
            if (question.fingerprint.equals(fingerprint) && question.owner.equals(owner)) {
                question.answer.complete(true);
            }
        }
    }

    /** Returns the names under which the key was announced, as far as they are known. */
    Set<NodeId> ownersOf(String fingerprint) {
        synchronized (known) {
            return Set.copyOf(known.getOrDefault(fingerprint, Set.of()));
        }
    }

    /** Completes with whether the node has announced the key. A new peer may dial before its announcement is read. */
    CompletableFuture<Boolean> await(NodeId node, String fingerprint) {
        Question question = new Question(node.isTool() ? ANY_TOOL : node, fingerprint, new CompletableFuture<>());
        questions.add(question); // before the look, so that no announcement is missed
        question.answer.thenRun(() -> questions.remove(question));
        boolean isKnown = ownersOf(fingerprint).contains(question.owner);
        if (isKnown || questions.size() > MAX_QUESTIONS) {
            question.answer.complete(isKnown);
            return question.answer;
        }
        environment.timers().completeOnTimeout(question.answer, false, WAIT_MILLIS, TimeUnit.MILLISECONDS);
        if (node.isTool()) {
            readTools();
        } else if (store instanceof DatabaseStore database) { // other stores report the change by themselves
            DatabaseRegisters.of(database).members().connected(node);
        }
        return question.answer;
    }

    private void readTools() {
        CompletableFuture.completedFuture(TOOL_RECORD)
                .thenCompose(name -> store.records().read(name)) // a store of the application may have no records
                .whenComplete((found, failure) -> {
                    if (failure != null) {
                        LOG.debug("the keys of tools cannot be read", failure); // the node reports an outage
                    } else if (found.isPresent()) {
                        linesOf(found.get().content()).forEach(fingerprint -> learn(ANY_TOOL, fingerprint));
                    }
                });
    }
}
