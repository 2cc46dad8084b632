package dev.handover.replication.internal.recover;

import dev.handover.NodeId;
import dev.handover.internal.Environment;
import dev.handover.replication.register.internal.VoterRecord;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lets the deciding process give an order to its own directories and to those of all other hosts. Blocks. */
final class RecoveryHosts implements Closeable {
    private static final Duration LONGEST_RESTORE = Duration.ofHours(24);
    private static final Duration LAST_REPLY = Duration.ofSeconds(5);

    /** Opens the board, which is only needed if there are other hosts. */
    interface Boards {
        Board open() throws IOException;
    }

    private final Environment environment;
    private final RecoverySettings settings;
    private final Operator operator;
    private final Host own;
    private final Boards boards;
    private final UUID round;
    private final SortedMap<NodeId, DirectoryInventory> surveys = new TreeMap<>();
    private final SortedMap<NodeId, UUID> others = new TreeMap<>();
    private @Nullable Board board;
    private int number;

    RecoveryHosts(RecoverySettings settings, Operator operator, Host own, Boards boards) {
        this.settings = settings;
        this.operator = operator;
        this.own = own;
        this.boards = boards;
        environment = settings.environment();
        round = environment.randomUuid();
    }

    /** Returns what the directories that were gathered have. */
    SortedMap<NodeId, DirectoryInventory> surveys() {
        return surveys;
    }

    /** Returns whether this process has opened a board. */
    boolean hasBoard() {
        return board != null;
    }

    /** Waits until each of these nodes is lost, or its directory is described. */
    void gather(Collection<NodeId> needed) throws IOException {
        Order look = new Order(round, 0, Order.Step.CHECK, List.of(), List.of(), List.of(), own.purpose());
        if (surveys.isEmpty()) {
            own.carryOut(look).forEach(survey -> surveys.put(survey.node(), survey));
        }
        long since = environment.nanoTime();
        List<NodeId> said = List.of();
        for (List<NodeId> missing = missing(needed); !missing.isEmpty(); missing = missing(needed)) {
            String names = missing.stream().map(NodeId::value).collect(Collectors.joining(","));
            String remedy = "Run the same command on their hosts now, each with its data directory. For those whose"
                    + " directories are lost, add --lost on all hosts, as in --lost " + names;
            if (environment.nanoTime() - since >= settings.timeout().toNanos()) {
                throw new RefusalException("the directories of " + missing + " were not shown. " + remedy);
            } else if (!missing.equals(said)) {
                said = missing;
                operator.say("Waiting for the directories of " + missing + ". " + remedy + ".");
            }
            if (board == null) {
                board = boards.open();
                board.post(look);
            }
            Waits.sleep(environment, board.pause());
            take(board.replies(), look);
        }
    }

    private List<NodeId> missing(Collection<NodeId> needed) {
        return needed.stream()
                .filter(node -> !surveys.containsKey(node) && !settings.lost().contains(node))
                .toList();
    }

    private void take(List<Reply> replies, Order look) throws IOException {
        for (Reply reply : replies) {
            if (reply.answers(look) && !others.containsValue(reply.host())) {
                check(reply);
                for (DirectoryInventory survey : reply.surveys()) {
                    if (surveys.put(survey.node(), survey) != null) {
                        throw new RefusalException("two processes have shown a directory of node " + survey.node()
                                + ". Run the command again, once on each host");
                    }
                    others.put(survey.node(), reply.host());
                }
            }
        }
    }

    private static void check(Reply reply) throws IOException {
        if (!reply.error().isEmpty()) {
            throw new IOException("on the host of " + reply.nodes() + ": " + reply.error());
        }
    }

    /** Returns the surveys of the replies when all hosts have carried out the order. */
    List<DirectoryInventory> order(Order.Step step, List<Order.Item> items, List<VoterRecord> registers, String text)
            throws IOException {
        Order order = next(step, items, registers, text);
        if (board != null) {
            board.post(order);
        }
        List<DirectoryInventory> all = new ArrayList<>(own.carryOut(order));
        List<Reply> replies = await(order, step == Order.Step.RESTORE ? LONGEST_RESTORE : settings.timeout());
        SortedSet<NodeId> silent = new TreeSet<>(others.keySet());
        for (Reply reply : replies) {
            check(reply);
            all.addAll(reply.surveys());
            silent.removeAll(reply.nodes());
        }
        if (!silent.isEmpty()) {
            throw new IOException("the command on the hosts of " + silent + " does not answer any more");
        }
        return all;
    }

    private Order next(Order.Step step, List<Order.Item> items, List<VoterRecord> registers, String text) {
        return new Order(
                round, ++number, step, others.values().stream().distinct().toList(), items, registers, text);
    }

    /** Returns the replies when they are complete, one has an error, or the time is over. */
    private List<Reply> await(Order order, Duration timeout) throws IOException {
        long since = environment.nanoTime();
        List<Reply> replies = List.of();
        while (board != null
                && replies.size() < order.hosts().size()
                && (order.step().ends()
                        || replies.stream().allMatch(reply -> reply.error().isEmpty()))
                && environment.nanoTime() - since < timeout.toNanos()) {
            Waits.sleep(environment, board.pause());
            replies = board.replies().stream()
                    .filter(reply -> reply.answers(order) && others.keySet().containsAll(reply.nodes()))
                    .toList();
        }
        return replies;
    }

    /** Ends the command on the other hosts with this result. */
    void end(Order.Step step, String text) throws IOException {
        if (board != null) {
            Order order = next(step, List.of(), List.of(), text);
            board.post(order);
            await(order, LAST_REPLY);
        }
    }

    @Override
    public void close() throws IOException {
        if (board != null) {
            board.close();
        }
    }
}
