package dev.handover.io.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class HostNamesTest {
    private final CountDownLatch serverIsBack = new CountDownLatch(1);
    private volatile boolean silent;
    private volatile boolean unknown;

    private final HostNames.Source server = host -> {
        if (silent) {
            await(serverIsBack);
        }
        if (unknown) {
            throw new UnknownHostException(host);
        }
        return new InetAddress[] {InetAddress.getLoopbackAddress()};
    };

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(20, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void shouldUseTheLastAddressWhileTheNameServerIsSilent() throws Exception {
        HostNames names = new HostNames(server, 200);
        InetAddress[] known = names.addressesOf("zk1");
        silent = true;
        assertThat(names.addressesOf("zk1")).as("the latch is closed").isEqualTo(known);
        serverIsBack.countDown();
    }

    @Test
    void shouldSayAtOnceThatANameIsNoLongerKnown() throws Exception {
        HostNames names = new HostNames(server, TimeUnit.MINUTES.toMillis(1));
        assertThat(names.addressesOf("zk1")).hasSize(1);
        unknown = true;
        assertThatThrownBy(() -> names.addressesOf("zk1"))
                .isInstanceOf(UnknownHostException.class)
                .hasMessage("zk1");
        unknown = false;
        assertThat(names.addressesOf("zk1")).hasSize(1);
    }
}
