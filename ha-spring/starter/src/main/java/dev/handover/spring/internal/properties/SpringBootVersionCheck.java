package dev.handover.spring.internal.properties;

import dev.handover.logging.internal.Loggers;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

/**
 * Refuses a Spring Boot with which Handover was not tested, before its other behaviour causes an error that names no
 * cause. It is an initializer, because all versions find those under the same key of {@code spring.factories}.
 */
final class SpringBootVersionCheck implements ApplicationContextInitializer<ConfigurableApplicationContext>, Ordered {
    private static final Logger LOG = Loggers.of(SpringBootVersionCheck.class);

    private static final String KEY = "handover.allow-untested-spring-boot";
    private static final String SUPPORTED = "Handover supports Spring Boot 3.5, 4.0, 4.1 and 4.2";
    private static final Pattern VERSION = Pattern.compile("([0-9]{1,4})\\.([0-9]{1,3})\\b.*");

    /** Versions as 1000 times the major number, plus the minor one. */
    private static final int OLDEST = 3_005;

    private static final int NEWEST = 4_002;

    private final @Nullable String version;

    SpringBootVersionCheck() {
        this(SpringBootVersion.getVersion());
    }

    SpringBootVersionCheck(@Nullable String version) {
        this.version = version;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        Environment environment = context.getEnvironment();
        Matcher parts = VERSION.matcher(String.valueOf(version));
        if (!parts.matches() || !Settings.isOn(environment, "handover.enabled", true)) {
            return;
        }
        int number = Integer.parseInt(parts.group(1)) * 1000 + Integer.parseInt(parts.group(2));
        String problem = SUPPORTED + ", and this application has " + version + ".";
        if (number < OLDEST) {
            throw new Refusal(
                    problem,
                    "Upgrade Spring Boot. Or replace Handover's starter with ha-netty, which needs no Spring, and"
                            + " return the result of HaNode.builder(...).start() from a @Bean method.");
        }
        if (number > NEWEST) {
            if (!Settings.isOn(environment, KEY, false)) {
                throw new Refusal(problem, "Upgrade Handover. To try this version nevertheless, set " + KEY + "=true.");
            }
            LOG.warn("{} It starts because {} is true", problem, KEY);
        }
    }

    /** Thrown for a version that is not supported. */
    static final class Refusal extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        private final String problem;
        private final String remedy;

        Refusal(String problem, String remedy) {
            super(problem + " " + remedy);
            this.problem = problem;
            this.remedy = remedy;
        }
    }

    /** Makes Spring Boot print the refusal instead of a stack trace. */
    static final class Analyzer extends AbstractFailureAnalyzer<Refusal> {
        @Override
        protected FailureAnalysis analyze(Throwable rootFailure, Refusal cause) {
            return new FailureAnalysis(cause.problem, cause.remedy, rootFailure);
        }
    }
}
