package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.GroupId;
import dev.handover.ReplicaClosedException;
import dev.handover.replication.HaNode;
import dev.handover.spring.internal.properties.HandoverProperties;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class HandoverAutoConfigurationTest {
    @TempDir
    Path directory;

    private ApplicationContextRunner complete() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(HandoverAutoConfiguration.class))
                .withPropertyValues(
                        "handover.node-id=a",
                        "handover.voters=a=127.0.0.1:1",
                        "handover.data-directory=" + directory,
                        "handover.transport.host=127.0.0.1",
                        "handover.transport.port=0");
    }

    @Test
    void shouldBeFoundBySpringBoot() {
        assertThat(ImportCandidates.load(AutoConfiguration.class, getClass().getClassLoader()))
                .contains(HandoverAutoConfiguration.class.getName());
    }

    @Test
    void shouldDoNothingWhenItIsSwitchedOff() {
        complete().withPropertyValues("handover.enabled=false").run(context -> assertThat(context)
                .hasNotFailed()
                .doesNotHaveBean(HandoverProperties.class)
                .doesNotHaveBean(HaNode.class));
    }

    @Test
    void shouldCloseTheNodeWithTheContext() {
        HaNode[] node = new HaNode[1];
        complete().run(context -> node[0] = context.getBean(HaNode.class));

        assertThatThrownBy(() -> node[0].join(GroupId.of("g"), command -> new byte[0]))
                .isInstanceOf(ReplicaClosedException.class);
    }

    @Test
    void shouldSayWhichAddressIsTaken() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            complete()
                    .withPropertyValues("handover.transport.port=" + taken.getLocalPort())
                    .run(context -> assertThat(context)
                            .getFailure()
                            .hasStackTraceContaining("cannot listen on 127.0.0.1:" + taken.getLocalPort()));
        }
    }
}
