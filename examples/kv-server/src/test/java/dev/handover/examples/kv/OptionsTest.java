package dev.handover.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.election.zookeeper.ZooKeeperAccess;
import dev.handover.replication.storage.StorageOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OptionsTest {
    private static final List<String> LEAST = List.of(
            "--id",
            "a",
            "--group",
            "kv",
            "--data",
            "/tmp/a",
            "--resp",
            "127.0.0.1:7001",
            "--peer",
            "[::1]:7101",
            "--zookeeper",
            "zk1:2181,zk2:2181");

    private static Options with(String... more) {
        List<String> all = new ArrayList<>(LEAST);
        all.addAll(List.of(more));
        return Options.parse(all);
    }

    private static Options instead(String name, String value) {
        List<String> all = new ArrayList<>(LEAST);
        int at = all.indexOf(name);
        if (at < 0) {
            all.addAll(List.of(name, value));
        } else {
            all.set(at + 1, value);
        }
        return Options.parse(all);
    }

    @Test
    void shouldFillInDefaults() {
        Options options = with();
        assertThat(options.id().value()).isEqualTo("a");
        assertThat(options.peer().getPort()).isEqualTo(7101);
        assertThat(options.zooKeeper()).isEqualTo("zk1:2181,zk2:2181");
        assertThat(options.timeout()).isEqualTo(Duration.ofSeconds(5));
        assertThat(options.failureTimeout()).isEqualTo(Duration.ofMillis(500));
        assertThat(options.maxClients()).isEqualTo(10000);
        assertThat(options.minInSync()).isEqualTo(1);
        assertThat(options.learner()).isFalse();
        assertThat(with("--learner", "yes").learner()).isTrue();
        assertThat(options.zone()).isNull();
        assertThat(with("--zone", "north").zone()).isEqualTo("north");
        assertThat(options.priority()).isZero();
        assertThat(with("--priority", "-5").priority()).isEqualTo(-5);
        assertThat(options.snapshotInterval()).isEqualTo(Duration.ofHours(1));
        assertThat(options.snapshotMargin()).isEqualTo(65_536);
        assertThat(options.storage()).isEqualTo(StorageOptions.defaults());
        assertThat(with("--segment-size", "4m", "--disk-reserve", "128k").storage())
                .isEqualTo(new StorageOptions(4 << 20, 128 << 10));
        assertThat(with("--replicas", "3").replicas()).isEqualTo(3);
        assertThat(with("--spare", "0").spare()).isZero();
        assertThat(with("--timeout", "250ms").spare()).isNull();
        assertThat(with("--timeout", "250ms", "--min-in-sync", "2").timeout()).isEqualTo(Duration.ofMillis(250));
    }

    @Test
    void shouldOpenTheArchive() {
        assertThat(with().archive()).isNull();
        assertThat(with("--archive", "file:" + System.getProperty("java.io.tmpdir"))
                        .archive())
                .isNotNull();
        assertThatThrownBy(() -> with("--archive", "ftp://backup"))
                .hasMessageStartingWith("--archive 'ftp://backup': ")
                .hasMessageContaining("begins with none of [file, s3]");
    }

    @Test
    void shouldTakeAChrootAndTheDefaultPort() {
        assertThat(instead("--zookeeper", "zk1,zk2:2182/shop").zooKeeper()).isEqualTo("zk1:2181,zk2:2182/shop");
    }

    @Test
    void shouldTakeVotersInsteadOfZooKeeper() {
        List<String> all = new ArrayList<>(LEAST.subList(0, LEAST.indexOf("--zookeeper")));
        all.addAll(List.of("--voters", "a=host1:7101,b=host2:7101,c=host3:7101"));
        assertThat(Options.parse(all).voters()).isEqualTo("a=host1:7101,b=host2:7101,c=host3:7101");
        assertThat(Options.parse(all).zooKeeper()).isNull();
        all.set(all.size() - 1, "a=host1:7101,b=host2:7101");
        assertThatThrownBy(() -> Options.parse(all))
                .hasMessageStartingWith("--voters 'a=host1:7101,b=host2:7101' are 2 nodes; name 1, 3 or 5");
        assertThatThrownBy(() -> with("--voters", "self"))
                .hasMessageStartingWith("--voters and --zookeeper exclude each other");
    }

    @Test
    void shouldTakeCredentialsForZooKeeper(@TempDir Path directory) throws Exception {
        assertThat(with().access()).isSameAs(ZooKeeperAccess.OPEN);
        Path password = Files.writeString(directory.resolve("password"), "secret\n");
        assertThat(with("--zookeeper-username", "kv", "--zookeeper-password", password.toString())
                        .access()
                        .credentials())
                .hasSize(1);
        assertThatThrownBy(() -> with("--zookeeper-username", "kv")).hasMessage("--zookeeper-password is missing");
        assertThatThrownBy(() -> with("--zookeeper-password", password.toString()))
                .hasMessage("--zookeeper-username is missing");
        assertThatThrownBy(() -> with("--zookeeper-username", "kv", "--zookeeper-password", "/no/such/file"))
                .hasMessageStartingWith("--zookeeper-password '/no/such/file': cannot be read");
        assertThatThrownBy(() -> with("--zookeeper-username", "a:b", "--zookeeper-password", password.toString()))
                .hasMessageContaining("give a name without a colon")
                .hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--id|a b|--id 'a b': node id 'a b' has the character ' ' at 1; use letters*",
                "--resp|7001|--resp '7001': expected HOST:PORT, such as 127.0.0.1:7001",
                "--resp|127.0.0.1:x|--resp '127.0.0.1:x': 'x' is not a number",
                "--peer|127.0.0.1:65536|--peer '127.0.0.1:65536': expected 0 to 65535",
                "--resp|no.such.host.invalid:1|--resp 'no.such.host.invalid:1': host 'no.such.host.invalid' is not known",
                "--zookeeper|zk1:2181,zk2:x|--zookeeper 'zk1:2181,zk2:x': connect string 'zk1:2181,zk2:x' cannot be used: 'zk2:x' is not host:port*",
                "--timeout|5|--timeout '5': expected a number with ms, s or m, such as 500ms",
                "--timeout|1ms|--timeout '1ms': expected 50ms to 300000ms",
                "--max-clients|0|--max-clients '0': expected 1 to 1000000",
                "--spare|2|--spare '2': expected 0 to 1",
                "--min-in-sync|many|--min-in-sync 'many': 'many' is not a number",
                "--tls-certificate|a.crt|--tls-key is missing",
                "--ops-tls|yes|--ops-tls 'yes': needs --ops, and a certificate: --tls-certificate",
                "--learner|true|--learner 'true': expected yes or no",
                "--priority|1001|--priority '1001': expected -1000 to 1000",
                "--segment-size|64|--segment-size '64': expected a number with k, m or g, such as 64m",
                "--segment-size|1k|--segment-size '1k': expected 64k to 1048576k",
                "--data|''|--data '': expected a directory",
                "--wrong|x|unknown option '--wrong'"
            })
    void shouldNameTheWrongValue(String name, String value, String message) {
        assertThatThrownBy(() -> instead(name, value))
                .isInstanceOf(IllegalArgumentException.class)
                .satisfies(e -> assertThat(e.getMessage())
                        .matches(
                                message.endsWith("*")
                                        ? java.util.regex.Pattern.quote(message.substring(0, message.length() - 1))
                                                + ".*"
                                        : java.util.regex.Pattern.quote(message)));
    }

    @Test
    void shouldNameWhatIsMissingOrDoubled() {
        assertThatThrownBy(() -> Options.parse(List.of()))
                .hasMessageStartingWith("--voters is missing, or --zookeeper");
        assertThatThrownBy(() -> with("--timeout")).hasMessage("--timeout has no value");
        assertThatThrownBy(() -> with("--id", "b")).hasMessage("--id is given twice");
    }
}
