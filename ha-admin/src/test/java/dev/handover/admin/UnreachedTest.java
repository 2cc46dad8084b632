package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.FreePort;
import dev.handover.replication.internal.values.VotersAwayException;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What an operator reads when the store cannot be read, and when the command for that case is incomplete. */
class UnreachedTest {
    private static final String VOTERS = "--voters a=h:1,b=h:2,c=h:3";

    private static String advice(String options, IOException cause) {
        Arguments arguments = new Arguments(List.of(("status " + options).split(" ", -1)), new SystemHost());
        return String.join("\n", VerdictText.lines(Unreached.verdict(arguments, new IOException("failed", cause))));
    }

    @Test
    void shouldSeparateVotersThatReturnFromThoseThatAreLost() {
        assertThat(advice(
                        VOTERS + " --node-cluster shop", new VotersAwayException("", List.of("b"), List.of("a", "c"))))
                .contains("If they can return with their data, start them", "Only if their data is lost for good")
                .endsWith("ha-admin recover b=DATA_DIRECTORY --lost a,c " + VOTERS + " --node-cluster shop");
    }

    @Test
    void shouldAdviseToStartTheNodesIfNoneAnswers() {
        assertThat(advice(VOTERS, new VotersAwayException("", List.of(), List.of("a", "b", "c"))))
                .contains("No node answers", "Start the nodes", "Only if they refuse to start")
                .doesNotContainIgnoringCase("restart no")
                .endsWith("ha-admin recover NODE=DATA_DIRECTORY " + VOTERS);
        assertThat(Ran.command("", "status", "--address", "127.0.0.1:" + FreePort.next())
                        .out())
                .contains("No node answers", "Start the nodes", "ha-admin recover NODE=DATA_DIRECTORY --voters")
                .doesNotContainIgnoringCase("restart no");
    }

    @Test
    void shouldShowNoPasswordAndAdviseNoRecoveryForOtherFailures() {
        assertThat(advice("--database jdbc:x?password=secret --cluster shop", new IOException()))
                .endsWith("ha-admin recover NODE=DATA_DIRECTORY --database JDBC_URL --cluster shop");
        assertThat(advice(VOTERS, new IOException("the list is outdated"))).doesNotContain("recover");
    }

    @Test
    void shouldNameEverythingThatARecoveryLacks() {
        Ran bare = Ran.command("", "recover");
        assertThat(bare.code()).isEqualTo(Admin.WRONG_ARGUMENTS);
        assertThat(bare.err())
                .contains("NODE=DIRECTORY is missing", "one of --voters", "For example: ha-admin recover a=");
    }
}
