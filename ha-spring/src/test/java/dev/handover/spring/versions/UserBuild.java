package dev.handover.spring.versions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.harness.Program;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Projects whose parent is {@code spring-boot-starter-parent}, and the class paths that Maven resolves for them. Their
 * local repository has the POMs and jars of this build, and links to all other libraries of the real one. So nothing is
 * installed there, and downloads are kept.
 */
final class UserBuild implements AutoCloseable {
    private static final Pattern ARTIFACT = Pattern.compile("</parent>.*?<artifactId>([^<]+)", Pattern.DOTALL);
    private static final Pattern VERSION = Pattern.compile("<version>([^<]+)");
    private static final Pattern PACKAGE = Pattern.compile("package (\\w+);");
    private static final Pattern MODULE = Pattern.compile("<module>((?!examples|jmh|system-tests)[^<.]+)</module>");

    private final Path directory;
    private final Path repository;
    private final String version;
    private final List<String> projects = new ArrayList<>();
    private final List<Path> links = new ArrayList<>();

    UserBuild(Path directory) throws IOException {
        this.directory = directory;
        repository = directory.resolve("repository");
        version = first(VERSION, Files.readString(ProjectFiles.ROOT.resolve("pom.xml")), "");
        Path real =
                Path.of(System.getProperty("maven.repository", System.getProperty("user.home") + "/.m2/repository"));
        link(real, "dev", repository);
        link(real.resolve("dev"), "handover", repository.resolve("dev"));
        install(ProjectFiles.ROOT);
    }

    private void link(Path from, String without, Path to) throws IOException {
        Files.createDirectories(to);
        for (Path part : list(from)) {
            if (!part.endsWith(without)) {
                links.add(Files.createSymbolicLink(to.resolve(part.getFileName()), part));
            }
        }
    }

    /** Installs a module and those below it, as far as they have been built. */
    private void install(Path module) throws IOException {
        String pom = Files.readString(module.resolve("pom.xml"));
        if (module.endsWith("bom")) {
            return;
        }
        String artifact = first(ARTIFACT, pom, "ha-parent");
        Path place = Files.createDirectories(repository.resolve("dev/handover/" + artifact + "/" + version));
        Files.writeString(place.resolve(artifact + "-" + version + ".pom"), pom);
        for (Path built : list(module.resolve("target"))) {
            if (built.getFileName().toString().equals(artifact + "-" + version + ".jar")) {
                Files.copy(built, place.resolve(built.getFileName()));
            }
        }
        for (Matcher below = MODULE.matcher(pom); below.find(); ) {
            install(module.resolve(below.group(1)));
        }
    }

    private static String first(Pattern pattern, String text, String otherwise) {
        Matcher found = pattern.matcher(text);
        return found.find() ? found.group(1) : otherwise;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> parts = Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
            return parts.toList();
        }
    }

    /** Returns dependencies as XML. Each is {@code GROUP:ARTIFACT[:VERSION]}, or an artifact of Boot or Handover. */
    String dependencies(String... names) {
        StringBuilder xml = new StringBuilder();
        for (String name : names) {
            String[] parts = (name.contains(":")
                            ? name
                            : name.startsWith("ha-")
                                    ? "dev.handover:" + name + ":" + version
                                    : "org.springframework.boot:" + name)
                    .split(":");
            xml.append("<dependency><groupId>%s</groupId><artifactId>%s</artifactId>%s</dependency>\n"
                    .formatted(parts[0], parts[1], parts.length > 2 ? "<version>" + parts[2] + "</version>" : ""));
        }
        return xml.toString();
    }

    /** Returns the XML that imports these BOMs, each {@code GROUP:ARTIFACT:VERSION}. */
    String imports(String... boms) {
        return "<dependencyManagement><dependencies>%s</dependencies></dependencyManagement>"
                .formatted(dependencies(boms).replace("</version>", "</version><type>pom</type><scope>import</scope>"));
    }

    /** Adds a project, whose POM also has the XML of the settings. */
    void add(String name, String boot, String settings, String dependencies) throws IOException {
        String project = name + "-" + boot;
        projects.add(project);
        Files.writeString(
                Files.createDirectories(directory.resolve(project)).resolve("pom.xml"),
                """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <parent>
                    <groupId>org.springframework.boot</groupId>
                    <artifactId>spring-boot-starter-parent</artifactId>
                    <version>%s</version>
                    <relativePath/>
                  </parent>
                  <groupId>shop</groupId><artifactId>%s</artifactId><version>1</version>
                  %s
                  <dependencies>%s</dependencies>
                </project>
                """
                        .formatted(boot, project, settings, dependencies));
    }

    /** Resolves all projects with one run of Maven. */
    void resolve() throws IOException {
        Files.writeString(
                directory.resolve("pom.xml"),
                """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>shop</groupId><artifactId>all</artifactId><version>1</version><packaging>pom</packaging>
                  <modules><module>%s</module></modules>
                </project>
                """
                        .formatted(String.join("</module><module>", projects)));
        Program.of("mvn", "-B", "-q", "-Dmaven.repo.local=" + repository, "-Dmdep.outputFile=class-path")
                .with("org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath")
                .env("MAVEN_OPTS", String.join(" ", Program.SHORT_LIVED))
                .in(directory)
                .limit(Duration.ofMinutes(15)) // the first run downloads all versions
                .succeed();
    }

    List<Path> classPath(String name, String boot) throws IOException {
        String entries = Files.readString(directory.resolve(name + "-" + boot + "/class-path"));
        return Stream.of(entries.strip().split(File.pathSeparator))
                .map(Path::of)
                .toList();
    }

    /** Compiles an application on the class path of a project, and returns its JVM. */
    Program application(String project, String boot, String main) throws IOException {
        Path home = Files.createTempDirectory(directory, main);
        String classPath =
                classPath(project, boot).stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        String source = "src/test/resources/versions/" + main + ".java";
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        Path classes = home.resolve("classes");
        int code = ToolProvider.getSystemJavaCompiler()
                .run(null, errors, errors, "-parameters", "-proc:none", "-cp", classPath, "-d", classes + "", source);
        assertThat(code).as("%s compiles with %s: %s", main, boot, errors).isZero();
        Path options = Files.writeString( // keeps the messages of failures short
                home.resolve("options"), "-cp '" + classes + File.pathSeparator + classPath + "'");
        String name = first(PACKAGE, Files.readString(Path.of(source)), "") + "." + main;
        return Program.java("-Xmx256m", "-Djava.io.tmpdir=" + home, "@" + options, name)
                .in(home)
                .limit(Duration.ofSeconds(180));
    }

    /** Returns what Handover's classes refer to and do not find in a project, by class. */
    Map<String, Set<String>> linkageProblems(String project, String boot) throws IOException {
        List<Path> classPath = classPath(project, boot);
        List<Path> own = classPath.stream()
                .filter(jar -> jar.getFileName().toString().startsWith("ha-"))
                .toList();
        assertThat(own).hasSizeGreaterThan(10);
        Map<String, Set<String>> problems = new TreeMap<>();
        try (Linkage linkage = new Linkage(classPath)) {
            for (Path jar : own) {
                problems.putAll(linkage.problemsOf(jar));
            }
        }
        return problems;
    }

    @Override
    public void close() throws IOException {
        for (Path link : links) {
            Files.delete(link);
        }
    }
}
