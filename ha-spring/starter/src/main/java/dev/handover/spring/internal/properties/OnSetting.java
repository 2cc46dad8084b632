package dev.handover.spring.internal.properties;

import dev.handover.spring.internal.properties.FixedSettings.Question;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Reads the properties of {@link ConditionalOnSetting}. */
final class OnSetting extends SpringBootCondition {
    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        MergedAnnotation<ConditionalOnSetting> wanted =
                metadata.getAnnotations().get(ConditionalOnSetting.class);
        for (String key : wanted.getStringArray("value")) {
            Question question = wanted.getBoolean("whenNotSet") ? Question.NOT_OFF : Question.ON;
            boolean on = FixedSettings.read(context, key, question, wanted.getBoolean("whenUnresolved"));
            if (on != wanted.getBoolean("on")) {
                return ConditionOutcome.noMatch(key + (on ? " is on" : " is off"));
            }
        }
        return ConditionOutcome.match();
    }
}
