package dev.handover.replication.internal.recover;

import dev.handover.NodeId;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The command on a host that does not decide: it carries out the orders on the board until the last one. Blocks. */
final class Helper {
    /** Once it has answered, a person reads the question, or an archive is restored. */
    private static final Duration LONGEST_STEP = Duration.ofHours(24);

    private final Environment environment;
    private final Host host;
    private final Board board;
    private final Operator operator;
    private @Nullable Reply last;
    /** The round in which this process has described its directories. */
    private @Nullable UUID round;

    Helper(Environment environment, Host host, Board board, Operator operator) {
        this.environment = environment;
        this.host = host;
        this.board = board;
        this.operator = operator;
    }

    /** Returns the result of the deciding process. */
    String serve(NodeId decider, Duration timeout) throws IOException {
        operator.say("Waiting for the same command on the host of node " + decider + ", which compares all copies and"
                + " asks the question. If the directory of " + decider + " is lost, add --lost " + decider
                + " on all hosts.");
        long since = environment.nanoTime();
        while (environment.nanoTime() - since < (round == null ? timeout : LONGEST_STEP).toNanos()) {
            Order order = board.order();
            if (order == null || last != null && last.answers(order)) {
                Waits.sleep(environment, board.pause());
            } else if (order.step().ends() && order.round().equals(round)) {
                return end(order);
            } else {
                since = environment.nanoTime();
                last = answer(order);
                board.post(last);
            }
        }
        throw new IOException("the command on the host of node " + decider + " has not answered" + board.trouble()
                + ". Run it on all hosts at the same time, with the same options");
    }

    private Reply answer(Order order) {
        if (order.step() != Order.Step.CHECK
                && !(order.round().equals(round) && order.hosts().contains(host.id()))) {
            return reply(order, List.of(), "its command was started again meanwhile");
        }
        try {
            round = order.round();
            return reply(order, host.carryOut(order), "");
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            return reply(order, List.of(), IoErrors.reason(e));
        }
    }

    private Reply reply(Order order, List<DirectoryInventory> surveys, String error) {
        return new Reply(order.round(), order.number(), host.id(), host.nodes(), surveys, error);
    }

    private String end(Order order) throws IOException {
        if (!order.hosts().contains(host.id()) && order.step() == Order.Step.DONE) {
            throw new IOException("the command has ended without the directories of " + host.nodes()
                    + ". To include them, start no node, and repeat it on all hosts with --nodes and all ids");
        }
        board.post(reply(order, List.of(), ""));
        Waits.sleep(environment, board.pause()); // so that the reply leaves before the connection is closed
        if (order.step() == Order.Step.FAILED) {
            throw new IOException(order.text());
        }
        return order.text();
    }
}
