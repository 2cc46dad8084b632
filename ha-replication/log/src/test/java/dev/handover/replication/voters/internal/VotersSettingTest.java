package dev.handover.replication.voters.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VotersSettingTest {
    @Test
    void shouldReadWhatPeopleWrite() {
        Voters voters = Voters.parse(" b = host2:7101, a=host1:7101,\n c=[::1]:7101, ");
        assertThat(voters.addresses().keySet()).containsExactly(NodeId.of("a"), NodeId.of("b"), NodeId.of("c"));
        assertThat(voters.addresses().get(NodeId.of("c")).getHostString()).isEqualTo("::1");
        assertThat(voters.addresses().get(NodeId.of("b")).getPort()).isEqualTo(7101);
        assertThat(Voters.parse("self").nodes(NodeId.of("x"))).containsExactly(NodeId.of("x"));
    }

    @Test
    void shouldNameTheOptionOfTheToolForMessages() {
        String text = "a=host1:7101,b=[::1]:7101,c=host3:7101";
        assertThat(Voters.parse(text)).hasToString(text);
        assertThat(Voters.parse(text).option(NodeId.of("x"), "host4:7101")).isEqualTo("--voters " + text);
        assertThat(Voters.parse("self").option(NodeId.of("x"), "host4:7101")).isEqualTo("--voters x=host4:7101");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            a=h:1,b=h:2           | 2 nodes
            a=h:1,b=h:2,a=h:3     | a is there twice
            host1:7101            | 'host1:7101' is not node=host:port
            a=host1               | 'a=host1' is not node=host:port
            a=h:1;b=h:2;c=h:3     | separate the nodes with commas
            a=h:1 b=h:2 c=h:3     | separate the nodes with commas
            a=http://h:1          | 'http://h' is no host name
            a=h:0                 | port '0'
            a=h:x                 | port 'x'
            a b=h:1               | 'a b'
            a=h:1,,c=h:3          | '' is not node=host:port
            ''                    | '' is not node=host:port
            """)
    void shouldNameThePartThatIsWrong(String text, String said) {
        assertThatThrownBy(() -> Voters.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(said);
    }
}
