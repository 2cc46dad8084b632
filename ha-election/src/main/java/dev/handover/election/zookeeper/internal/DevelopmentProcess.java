package dev.handover.election.zookeeper.internal;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts the process of a {@link DevelopmentZooKeeper}, with the classes of this one. */
@SuppressWarnings("deprecation") // it is a part of DevelopmentZooKeeper
final class DevelopmentProcess {
    private static final String MAIN = DevelopmentZooKeeper.class.getName();
    private static final String SPRING_BOOT_JAR = "jar:nested:";
    private static final Path SHELL = Path.of("/bin/sh");
    private static final int LINES_OF_LOG = 20;

    private DevelopmentProcess() {}

    static Process start(DevelopmentFiles files) throws IOException {
        List<String> command = new ArrayList<>();
        if (Files.isExecutable(SHELL)) { // Ctrl-C and the end of a terminal must end only the application
            command.addAll(List.of(SHELL.toString(), "-c", "trap '' INT HUP; exec \"$@\"", "sh"));
        }
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(program());
        command.addAll(List.of(files.directory().toString(), "0", DevelopmentZooKeeper.END_WHEN_IDLE));
        ProcessBuilder builder = new ProcessBuilder(command);
        // These are meant for the application. Its collector, heap size or debug port would prevent the server's start.
        List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS").forEach(builder.environment()::remove);
        return builder.redirectErrorStream(true)
                .redirectOutput(files.log().toFile())
                .start();
    }

    private static List<String> program() throws IOException {
        CodeSource source = DevelopmentZooKeeper.class.getProtectionDomain().getCodeSource();
        URL classes = source == null ? null : source.getLocation();
        if (classes != null && classes.toString().startsWith(SPRING_BOOT_JAR)) {
            String path = classes.toString().substring(SPRING_BOOT_JAR.length());
            String jar = new File(URI.create("file:" + path.substring(0, path.indexOf("/!")))
                            .getPath())
                    .getPath();
            return List.of(
                    "-Dloader.main=" + MAIN, "-cp", jar, "org.springframework.boot.loader.launch.PropertiesLauncher");
        }
        String classPath = System.getProperty("java.class.path") + modules();
        if (DevelopmentZooKeeper.class.getClassLoader() instanceof URLClassLoader loader) { // as in build tools
            classPath = Stream.of(loader.getURLs())
                    .map(url -> new File(URI.create(url.toString())).getPath())
                    .collect(Collectors.joining(File.pathSeparator));
        }
        return List.of("-cp", classPath, MAIN);
    }

    /** Returns the module path of an application that is a module, as a part of a class path. */
    private static String modules() {
        StringBuilder classPath = new StringBuilder();
        for (String modules : System.getProperty("jdk.module.path", "").split(File.pathSeparator)) {
            if (!modules.isEmpty()) {
                classPath.append(File.pathSeparator).append(modules);
                if (Files.isDirectory(Path.of(modules))) { // it has classes, or jars
                    classPath
                            .append(File.pathSeparator)
                            .append(modules)
                            .append(File.separator)
                            .append('*');
                }
            }
        }
        return classPath.toString();
    }

    /** Returns the last lines of the process's log. */
    static String lastLines(DevelopmentFiles files) throws IOException {
        if (Files.notExists(files.log())) {
            return "";
        }
        List<String> lines = new String(Files.readAllBytes(files.log()), StandardCharsets.UTF_8)
                .lines()
                .toList();
        return String.join(
                System.lineSeparator(), lines.subList(Math.max(0, lines.size() - LINES_OF_LOG), lines.size()));
    }
}
