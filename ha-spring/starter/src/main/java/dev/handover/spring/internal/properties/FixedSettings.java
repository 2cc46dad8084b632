package dev.handover.spring.internal.properties;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.EnvironmentAware;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.StringUtils;

/**
 * Refuses a start whose settings would choose other beans than ahead-of-time processing has chosen. Conditions are not
 * evaluated again at such a start, so those settings would be ignored. Each condition reads its settings through this
 * class. During a build, the answers are kept in the definition of this bean, which becomes a part of the generated
 * code. Other applications do not have the bean.
 */
public final class FixedSettings implements BeanFactoryPostProcessor, EnvironmentAware, PriorityOrdered {
    private static final String BEAN = "handoverFixedSettings";

    /** What a condition asks about a setting. */
    public enum Question {
        /** Whether it is on. One that is missing or empty is off. */
        ON,
        /** Whether it is on. One that is missing or empty is on. */
        NOT_OFF,
        /** Whether it has any text, also such as {@code none}. */
        HAS_TEXT,
        /** Whether it is present as one text or as a list, also if it is empty. */
        PRESENT;

        private boolean ask(Environment environment, String key, boolean whenUnresolved) {
            return switch (this) {
                case ON, NOT_OFF -> Settings.isOn(environment, key, this == NOT_OFF, whenUnresolved);
                case HAS_TEXT -> StringUtils.hasText(Settings.text(environment, key));
                case PRESENT ->
                    environment.containsProperty(key)
                            || Binder.get(environment)
                                    .bind(key, Bindable.listOf(String.class))
                                    .isBound();
            };
        }
    }

    private Environment environment = new StandardEnvironment();
    private List<String> answers = List.of();

    /** Returns the answer for a condition, and keeps it during a build. */
    public static boolean read(ConditionContext context, String key, Question question, boolean whenUnresolved) {
        boolean answer = question.ask(context.getEnvironment(), key, whenUnresolved);
        answersOf(context).add(key + " " + question + " " + whenUnresolved + " " + answer);
        return answer;
    }

    /** Evaluates a condition for which one of several settings is enough. If it matches, none of them is fixed. */
    public static ConditionOutcome anyOf(ConditionContext context, Supplier<ConditionOutcome> condition) {
        List<String> answers = answersOf(context);
        int before = answers.size();
        ConditionOutcome outcome = condition.get();
        if (outcome.isMatch()) {
            answers.subList(before, answers.size()).clear();
        }
        return outcome;
    }

    @SuppressWarnings("unchecked") // this method has set the value
    private static List<String> answersOf(ConditionContext context) {
        if (!PropertiesCheck.isBuild()) {
            return new ArrayList<>();
        } else if (!context.getRegistry().containsBeanDefinition(BEAN)) {
            RootBeanDefinition definition = new RootBeanDefinition(FixedSettings.class);
            definition.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
            definition.getPropertyValues().add("answers", new ArrayList<String>());
            context.getRegistry().registerBeanDefinition(BEAN, definition);
        }
        return (List<String>) Objects.requireNonNull(context.getRegistry()
                .getBeanDefinition(BEAN)
                .getPropertyValues()
                .get("answers"));
    }

    /** Called by Spring, with texts of the form {@code KEY QUESTION WHEN-UNRESOLVED ANSWER}. */
    public void setAnswers(List<String> value) {
        answers = List.copyOf(value);
    }

    @Override
    public void setEnvironment(Environment value) {
        environment = value;
    }

    /** Runs before {@link PropertiesCheck}, which would only report the consequences. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        Map<String, InvalidPropertyException> changed = new TreeMap<>();
        for (String answer : answers) {
            String[] words = answer.split(" ", -1);
            boolean now = Question.valueOf(words[1]).ask(environment, words[0], Boolean.parseBoolean(words[2]));
            if (now != Boolean.parseBoolean(words[3])) {
                changed.put(words[0], refusal(words[0]));
            }
        }
        if (!changed.isEmpty()) {
            throw InvalidPropertyException.of(List.copyOf(changed.values()));
        }
    }

    private InvalidPropertyException refusal(String key) {
        String value = Settings.text(environment, key);
        boolean isSet = Question.PRESENT.ask(environment, key, true);
        return new InvalidPropertyException(
                key,
                (value != null ? "is '" + value + "'" : isSet ? "is set" : "is not set")
                        + ", which needs other beans than the build has fixed when it processed the application"
                        + " ahead of time",
                (isSet
                                ? "Set it for the build, too; a name or an address can then still change at the start."
                                : "Set it as in the build, or build without it.")
                        + " Or start without -Dspring.aot.enabled=true.");
    }
}
