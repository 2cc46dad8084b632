package dev.handover.jmh.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class StateOptionsTest {
    private static StateOptions parse(String line) {
        return StateOptions.parse(List.of(line.split(" ")));
    }

    @Test
    void shouldSelectRowsSystemsAndThreads() {
        StateOptions options = parse("--systems redis,leases --work lock,put --threads 2,32");

        assertThat(options.products()).containsExactly(Product.REDIS, Product.LEASES);
        assertThat(options.rows())
                .hasSize(4)
                .startsWith(new Work(Workload.LOCK, 2), new Work(Workload.LOCK, 32), new Work(Workload.PUT, 2));
        assertThat(options.threads()).isEqualTo(32);
        assertThat(StateOptions.parse(List.of()).products()).startsWith(Product.DISPOSABLE, Product.DISKS);
    }

    @Test
    void shouldGiveTheInstancesValuesOfTheChosenSize() {
        assertThat(parse("--value 100000 --systems table").jvm()).contains("-Dvalue.bytes=100000");
        assertThat(Values.of(100_000).texts())
                .hasSize(200)
                .doesNotHaveDuplicates()
                .allMatch(text -> text.length() == 100_000);
        assertThat(Values.of(2).texts()).containsOnly("[]");
        assertThatThrownBy(() -> parse("--value 2000000")).hasMessageContaining("--value '2000000' is no number in");
        assertThatThrownBy(() -> parse("--value 500 --systems earlier")).hasMessageContaining("earlier");
    }

    @Test
    void shouldAllowALoneInstanceOnlyWhereItCanWork() {
        assertThat(parse("--instances 1 --kills 0 --systems disposable,table").instances())
                .isOne();
        assertThatThrownBy(() -> parse("--instances 1 --systems disposable")).hasMessageContaining("--kills 0");
        assertThatThrownBy(() -> parse("--instances 1 --kills 0 --systems disks"))
                .hasMessageContaining("three members");
        assertThatThrownBy(() -> parse("--instances 2 --kills 0 --systems standbys"))
                .hasMessageContaining("too few");
    }

    @Test
    void shouldNameWhatItDoesNotUnderstand() {
        assertThatThrownBy(() -> parse("--systems etcd")).hasMessageContainingAll("'etcd'", "disposable");
        assertThatThrownBy(() -> parse("--database h2")).hasMessageContainingAll("'h2'", "mariadb");
        assertThatThrownBy(() -> parse("--systems cp,cp")).hasMessageContaining("cp,cp names one twice");
        assertThatThrownBy(() -> parse("--work scan")).hasMessageContainingAll("'scan'", "lock-own");
        assertThatThrownBy(() -> parse("--threads 0")).hasMessageContaining("--threads '0' is no number in 1..");
        assertThatThrownBy(() -> parse("--setting fast")).hasMessageContaining("write name=value");
        assertThatThrownBy(() -> parse("--setting fast=1")).hasMessageContaining("fast is unknown");
        assertThatThrownBy(() -> parse("--fast 1")).hasMessageContaining("--fast is unknown");
        assertThatThrownBy(() -> parse("--kills")).hasMessageContaining("--kills is unknown or has no value");
    }
}
