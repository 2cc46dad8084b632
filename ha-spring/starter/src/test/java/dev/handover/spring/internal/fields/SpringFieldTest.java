package dev.handover.spring.internal.fields;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class SpringFieldTest {
    record Changed(String retyped) {}

    @ParameterizedTest
    @ValueSource(strings = {"removed", "retyped"})
    void shouldWarnWithTheRemedyIfAFieldHasChanged(String name, CapturedOutput output) {
        SpringField<Long> field = new SpringField<>(Changed.class.getName(), name, Long.class, "Set it yourself");
        assertThat(field.read(new Changed("1s"))).isEmpty();
        assertThat(output.getAll()).contains("WARN", "cannot read " + name, "Set it yourself");
    }

    @ParameterizedTest
    @ValueSource(classes = {Object.class, UUID.class})
    void shouldWarnOfAKeyWithoutReadableFields(Class<?> key, CapturedOutput output) {
        assertThat(SpringField.ofCacheKey(key)).isEmpty();
        assertThat(output.getAll()).contains("WARN", key.getName(), "Use a record");
    }

    @Test
    void shouldFindEveryFieldForANativeImage() {
        RuntimeHints hints = new RuntimeHints();
        new SpringField.Hints().registerHints(hints, getClass().getClassLoader());
        assertThat(hints.reflection().typeHints().flatMap(hint -> hint.fields()
                        .map(field -> hint.getType().getName() + "." + field.getName())))
                .containsExactlyInAnyOrderElementsOf(SpringField.ALL.stream()
                        .map(field -> field.owner() + "." + field.name())
                        .toList());
    }
}
