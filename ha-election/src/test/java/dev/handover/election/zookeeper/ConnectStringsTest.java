package dev.handover.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.SampledTries;
import dev.handover.election.zookeeper.internal.ConnectStrings;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.apache.zookeeper.client.ConnectStringParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectStringsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            ignoreLeadingAndTrailingWhitespace = false,
            value = {
                "zk1:2181|zk1:2181",
                "zk1|zk1:2181",
                "zk1,zk2:2182|zk1:2181,zk2:2182",
                " zk1:2181 ,\tzk2:2181 |zk1:2181,zk2:2181",
                "zk1:2181,|zk1:2181",
                ",zk1:2181,,zk2:2181|zk1:2181,zk2:2181",
                "zk1:2181/|zk1:2181",
                "zk1:2181,zk2:2181/shop|zk1:2181,zk2:2181/shop",
                "zk1/shop/eu |zk1:2181/shop/eu",
                "my_zk-1.example.com.:65535|my_zk-1.example.com.:65535",
                "10.0.0.1:02181|10.0.0.1:2181",
                "[::1]:2181|[::1]:2181",
                "[2001:db8::7],zk2/shop|[2001:db8::7]:2181,zk2:2181/shop",
                "[fe80::1%eth0]:2181|[fe80::1%eth0]:2181",
                "::1:2181|[::1]:2181", // as ZooKeeper's client reads it
            })
    void shouldAcceptWhatZooKeepersClientUnderstands(String given, String normal) {
        assertThat(ConnectStrings.check(given)).isEqualTo(normal);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            ignoreLeadingAndTrailingWhitespace = false,
            value = {
                "''|names no server",
                "' , '|names no server",
                "/shop|names no server",
                "zk1:|'zk1:' is not host:port",
                ":2181|':2181' is not host:port",
                "zk1:2181,zk2:x|'zk2:x' is not host:port",
                "zk1:2181,zk2:2181aaa|'zk2:2181aaa' is not host:port",
                "zk1:-1|'zk1:-1' is not host:port",
                "zk1:+1|'zk1:+1' is not host:port",
                "zk1:0|port of 'zk1:0'",
                "zk1:99999|port of 'zk1:99999'",
                "zk1:4294969477|port of 'zk1:4294969477'",
                "zk1:2181:3888|'zk1:2181:3888' is not host:port",
                "zk1:2181;zk2:2181|'zk1:2181;zk2:2181' is not host:port",
                "zk1:2181 zk2:2181|'zk1:2181 zk2:2181' is not host:port",
                "zk1 :2181|'zk1 :2181' is not host:port",
                "\"zk1:2181\"|'\"zk1:2181\"' is not host:port",
                "${ZK}:2181|'${ZK}:2181' is not host:port",
                "zk://zk1:2181|'zk://'",
                "zk1:2181/shop,zk2:2181/shop|'/shop,zk2:2181/shop' follows the first chroot",
                "zk1:2181/shop,zk2:2181|'/shop,zk2:2181' follows the first chroot",
                "zk1:2181/shop/|'/shop/' cannot be a chroot",
                "zk1:2181//shop|'//shop' cannot be a chroot",
                "zk1:2181/a/../b|'/a/../b' cannot be a chroot",
                "zk1:2181/zookeeper|'/zookeeper' is reserved",
                "2001:db8::1|'2001:db8::1' is not host:port",
                "::1|[::1]:2181",
                "[::1|'[::1' is not host:port",
                "[::1]2181|'[::1]2181' is not host:port",
                "[::1]:|'[::1]:' is not host:port",
                "[]:2181|'[]:2181' is not host:port",
                "[zk1]:2181|'[zk1]:2181' is not host:port",
                "[1::2::3]:2181|'[1::2::3]:2181' is not host:port",
            })
    void shouldNameTheMalformedPartAndShowAnExample(String given, String part) {
        assertThatThrownBy(() -> ConnectStrings.check(given))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'" + given + "'")
                .hasMessageContaining(part)
                .hasMessageContaining("host:port")
                .hasMessageContaining("zk1:2181,zk2:2181/shop");
    }

    @Test
    void shouldTellServersAndChrootApart() {
        assertThat(ConnectStrings.servers("zk1, zk2/shop")).isEqualTo("zk1:2181,zk2:2181");
        assertThat(ConnectStrings.chroot("zk1, zk2/shop")).isEqualTo("/shop");
        assertThat(ConnectStrings.servers("zk1/")).isEqualTo("zk1:2181");
        assertThat(ConnectStrings.chroot("zk1/")).isEmpty();
    }

    @Property
    @SampledTries
    void shouldMeanWhatItMeansToZooKeepersClient(@ForAll("wellFormed") String given) {
        assertThat(addresses(ConnectStrings.check(given))).isEqualTo(addresses(given));
        assertThat(new ConnectStringParser(ConnectStrings.check(given)).getChrootPath())
                .isEqualTo(new ConnectStringParser(given).getChrootPath());
    }

    @Property
    @SampledTries
    void shouldEitherRefuseByNameOrGiveWhatCanBeDialled(@ForAll("anything") String given) {
        String checked;
        try {
            checked = ConnectStrings.check(given);
        } catch (IllegalArgumentException e) {
            assertThat(e).hasMessageContaining("'" + given + "'").hasMessageContaining("host:port");
            return;
        }
        assertThat(ConnectStrings.check(checked)).isEqualTo(checked);
        assertThat(checked).isEqualTo(ConnectStrings.servers(given) + ConnectStrings.chroot(given));
        assertThat(new ConnectStringParser(checked).getServerAddresses())
                .isNotEmpty()
                .allSatisfy(address -> {
                    assertThat(address.getHostString())
                            .doesNotContain(",", "/", " ", "[")
                            .isNotEmpty();
                    assertThat(address.getPort()).isBetween(1, 65535);
                });
        assertThat(addresses(checked)).isEqualTo(addresses(given));
    }

    private static List<String> addresses(String connectString) {
        return new ConnectStringParser(connectString)
                .getServerAddresses().stream()
                        .map((InetSocketAddress address) -> address.getHostString() + " " + address.getPort())
                        .collect(Collectors.toList());
    }

    @Provide
    Arbitrary<String> wellFormed() {
        Arbitrary<String> host = Arbitraries.of("zk1", "zk-2.example.com", "10.0.0.3", "[::1]", "[2001:db8::a]", "a_b");
        Arbitrary<String> port = Arbitraries.integers().between(1, 65535).map(number -> ":" + number);
        Arbitrary<String> server = Combinators.combine(
                        host, port.injectDuplicates(0.1), Arbitraries.of(true, true, false))
                .as((name, number, withPort) -> withPort ? name + number : name);
        Arbitrary<String> comma = Arbitraries.of(",", " , ", ",\t", ",,");
        Arbitrary<String> chroot = Arbitraries.of("", "/", "/shop", "/shop/eu-1");
        return Combinators.combine(server.list().ofMinSize(1).ofMaxSize(5), comma, chroot)
                .as((servers, separator, root) -> String.join(separator, servers) + root);
    }

    @Provide
    Arbitrary<String> anything() {
        return Arbitraries.of(
                        "zk1",
                        "zk2",
                        "2181",
                        "0",
                        "65536",
                        ":",
                        "::1",
                        "[",
                        "]",
                        ",",
                        ";",
                        " ",
                        "/",
                        "shop",
                        ".",
                        "..",
                        "%",
                        "\"",
                        "-",
                        "_",
                        "ü",
                        "zookeeper")
                .list()
                .ofMaxSize(8)
                .map(parts -> String.join("", parts));
    }
}
