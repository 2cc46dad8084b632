package dev.handover.compatibility;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javassist.bytecode.ClassFile;
import javassist.bytecode.ConstPool;

/** The names that operators and configuration files use, as the class files and metadata of a library have them. */
final class Names {
    private static final Pattern NAME = Pattern.compile("handover\\.[a-z0-9.-]*[a-z0-9]");
    private static final Pattern ROUTE = Pattern.compile("/|/[a-z-]+(\\.[a-z]+)?/?");
    private static final Pattern PROPERTY = Pattern.compile("\"name\": \"(handover\\.[^\"]+)\"");
    private static final String METADATA = "META-INF/spring-configuration-metadata.json";

    private Names() {}

    /** Strings such as {@code handover.commit.index}: metrics, observations and system properties. */
    static SortedSet<String> constants(Path jar) throws IOException {
        return constants(jar, "dev/handover/", NAME);
    }

    /** Paths of the operations port. */
    static SortedSet<String> routes(Path jar) throws IOException {
        return constants(jar, "dev/handover/netty/ops/Ops", ROUTE);
    }

    private static SortedSet<String> constants(Path jar, String classes, Pattern wanted) throws IOException {
        SortedSet<String> names = new TreeSet<>();
        try (JarFile file = new JarFile(jar.toFile())) {
            for (JarEntry entry : Collections.list(file.entries())) {
                if (!entry.getName().startsWith(classes) || !entry.getName().endsWith(".class")) {
                    continue;
                }
                try (InputStream in = file.getInputStream(entry)) {
                    ConstPool constants = new ClassFile(new DataInputStream(in)).getConstPool();
                    for (int i = 1; i < constants.getSize(); i++) {
                        if (constants.getTag(i) == ConstPool.CONST_String
                                && wanted.matcher(constants.getStringInfo(i)).matches()) {
                            names.add(constants.getStringInfo(i));
                        }
                    }
                }
            }
        }
        return names;
    }

    /** Spring Boot's properties. Those of guards, which have names, are not in the metadata. */
    static SortedSet<String> properties(Path jar) throws IOException, ClassNotFoundException {
        SortedSet<String> names = new TreeSet<>();
        addSettings(
                "handover.guards.NAME",
                Class.forName("dev.handover.spring.internal.properties.GuardProperties"),
                names);
        try (JarFile file = new JarFile(jar.toFile());
                InputStream in = file.getInputStream(file.getEntry(METADATA))) {
            Matcher property = PROPERTY.matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            while (property.find()) {
                names.add(property.group(1));
            }
        }
        return names;
    }

    private static void addSettings(String prefix, Class<?> settings, SortedSet<String> names) {
        for (RecordComponent setting : settings.getRecordComponents()) {
            String name = prefix + "."
                    + setting.getName().replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
            if (setting.getType().isRecord()) {
                addSettings(name, setting.getType(), names);
            } else {
                names.add(name);
            }
        }
    }
}
