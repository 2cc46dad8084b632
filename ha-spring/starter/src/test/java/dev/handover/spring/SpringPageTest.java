package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.handover.ProjectFiles;
import dev.handover.spring.internal.methods.LeaderOnlyMeters;
import dev.handover.spring.internal.properties.HandoverProperties;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.json.JsonParserFactory;

/** The metadata for editors describes every property, the manual names no others, and the README agrees with it. */
class SpringPageTest {
    private static final Pattern NAME = Pattern.compile("(?<![\\w./])handover(\\.[a-z][\\w-]*)+");
    private static final Pattern PROPERTIES = Pattern.compile("(?s)```properties\n(.*?)```");
    /** The meters and observations that pages name. They look like properties. */
    private static final Pattern METER = Pattern.compile("handover\\.(submit|read|apply|leader\\.only|leadership\\..*"
            + "|job\\.missed|sessions\\.evicted|guard\\.given\\.up|guard\\.fallbacks"
            + "|bluegreen\\..*|partitions|site|proof|recovery|availability|redundancy|archive\\.behind)");

    @Test
    void shouldHaveEveryPropertyThatAPageNames() throws IOException {
        List<Map<?, ?>> properties = properties();
        List<String> named = new ArrayList<>();
        for (String page : ProjectFiles.userPages()) {
            NAME.matcher(ProjectFiles.page(page)).results().forEach(name -> named.add(name.group()));
        }

        assertThat(named)
                .contains("handover.voters")
                .filteredOn(name -> !METER.matcher(name).matches())
                .filteredOn(name -> properties.stream().noneMatch(property -> covers(property, name)))
                .as("neither a property nor in METER")
                .isEmpty();
    }

    private static boolean covers(Map<?, ?> property, String name) {
        boolean isMap = String.valueOf(property.get("type")).startsWith("java.util.Map<");
        return name.equals(property.get("name")) || (isMap && name.startsWith(property.get("name") + "."));
    }

    @Test
    void shouldBindTheValuesOfEveryBlockOfProperties() throws IOException {
        for (String page : ProjectFiles.userPages()) {
            for (MatchResult block :
                    PROPERTIES.matcher(ProjectFiles.page(page)).results().toList()) {
                Properties values = new Properties();
                String text = block.group(1).replace("${POD_NAME}", "orders-0");
                values.load(new StringReader(text.replace("${ADA_HASH}", "$2a$10$" + "a".repeat(53))));
                Binder binder = new Binder(new MapConfigurationPropertySource(values));

                assertThatCode(() -> binder.bindOrCreate("handover", HandoverProperties.class))
                        .as("%s: %s", page, block.group(1))
                        .doesNotThrowAnyException();
            }
        }
    }

    @Test
    void shouldDescribeEveryProperty() throws IOException {
        for (Map<?, ?> property : properties()) {
            String name = (String) property.get("name");
            if (name.startsWith("handover.")) {
                assertThat(property.get("description"))
                        .as("description of %s", name)
                        .isNotNull();
            }
        }
    }

    @Test
    void shouldNameTheMeterOfLeaderOnlyMethods() throws IOException {
        assertThat(ProjectFiles.page("guides/spring.md")).contains("`" + LeaderOnlyMeters.NAME + "`");
    }

    /** The page's examples are run by other tests. */
    @Test
    void shouldHaveTheSameJobAndPropertiesInTheReadme() throws IOException {
        assertThat(Files.readString(ProjectFiles.ROOT.resolve("README.md")))
                .contains(
                        PageSource.block("java", "@Component\nclass Billing"),
                        PageSource.block("properties", "spring.application.name=orders"));
    }

    @Test
    void shouldKnowTypesAndDefaults() throws IOException {
        assertThat(properties()).anySatisfy(property -> {
            assertThat(property.get("name")).isEqualTo("handover.hand-over-timeout");
            assertThat(property.get("type")).isEqualTo("java.time.Duration");
            assertThat(property.get("defaultValue")).isEqualTo("10s");
        });
        assertThat(properties()).anySatisfy(property -> {
            assertThat(property.get("name")).isEqualTo("handover.snapshot-size");
            assertThat(property.get("type")).isEqualTo("org.springframework.util.unit.DataSize");
        });
    }

    @Test
    void shouldLetSpringBootSkipTheAutoConfigurationsEarly() throws IOException {
        try (InputStream in = open("/META-INF/spring-autoconfigure-metadata.properties")) {
            assertThat(new String(in.readAllBytes(), java.nio.charset.StandardCharsets.UTF_8))
                    .contains(HandoverAutoConfiguration.class.getName());
        }
    }

    private static List<Map<?, ?>> properties() throws IOException {
        try (InputStream in = open("/META-INF/spring-configuration-metadata.json")) {
            Map<String, Object> metadata = JsonParserFactory.getJsonParser()
                    .parseMap(new String(in.readAllBytes(), java.nio.charset.StandardCharsets.UTF_8));
            return ((List<?>) metadata.get("properties"))
                    .stream().<Map<?, ?>>map(entry -> (Map<?, ?>) entry).toList();
        }
    }

    private static InputStream open(String resource) {
        InputStream in = HandoverProperties.class.getResourceAsStream(resource);
        assertThat(in).as(resource).isNotNull();
        return in;
    }
}
