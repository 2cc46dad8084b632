package dev.handover.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BuildIdentityTest {
    private static final String MANIFEST = "META-INF/MANIFEST.MF";

    enum Layout {
        CLASS_PATH,
        FAT_JAR,
        EXPLODED,
        RELATIVE_MANIFEST,
        ABSOLUTE_MANIFEST,
        MODULE_PATH,
        OWN_LOADER
    }

    @TempDir
    Path directory;

    private long entryMillis = 1_700_000_000_000L;

    @ParameterizedTest
    @EnumSource
    void shouldDependOnClassesAndLibrariesButNotOnPlaceOrTime(Layout layout) throws IOException {
        String first = install(layout, "a", "1", "1");

        assertThat(install(layout, "another place", "1", "1")).isEqualTo(first);
        assertThat(install(layout, "b", "2", "1")).isNotEqualTo(first);
        assertThat(install(layout, "c", "1", "2")).isNotEqualTo(first);
    }

    @Test
    void shouldIgnoreLogsAndDataBesideTheClasses() throws IOException {
        write(directory.resolve("shop/Main.class"), "shop/Main");
        String before = ofClassPath(directory.toString());

        write(directory.resolve("shop.log"), "started");
        write(directory.resolve("data/orders/log/state"), "7");
        write(directory.resolve("work/pages/Index.class"), "pages/Index");
        jar(directory.resolve("uploads/other.jar"), "Other.class", "Other");

        assertThat(ofClassPath(directory.toString())).isEqualTo(before);
    }

    @Test
    void shouldIgnoreOrderRepetitionsAndUnusableElements() throws IOException {
        String a = jar(directory.resolve("a.jar"), "A.class", "A", MANIFEST, "Class-Path: a.jar  no.jar %%\n");
        String b = jar(directory.resolve("b.jar"), "B.class", "B");
        Path broken = directory.resolve("broken.jar");
        write(broken, "no archive");

        assertThat(ofClassPath(b, broken.toString(), a, b, b + ".missing")).isEqualTo(ofClassPath(a, b));
    }

    @Test
    void shouldIdentifyThisProcess() {
        assertThat(BuildIdentity.current()).matches("[0-9a-f]{12}").isNotEqualTo(ofClassPath());
    }

    private String install(Layout layout, String place, String code, String library) throws IOException {
        Path home = directory.resolve(place);
        Path classes = home.resolve("BOOT-INF/classes");
        Path lib = home.resolve("BOOT-INF/lib/lib.jar");
        Path app = home.resolve("app.jar");
        write(classes.resolve("shop/Main.class"), "shop/Main " + code);
        write(classes.resolve("module-info.class"), "module-info");
        jar(lib, "lib/Util.class", library);
        return switch (layout) {
            case CLASS_PATH -> ofClassPath(classes.toString(), lib.toString());
            case FAT_JAR -> ofClassPath(jar(app, "BOOT-INF/classes/Main.class", code, "BOOT-INF/lib/l.jar", library));
            case EXPLODED -> ofClassPath(home.toString());
            case RELATIVE_MANIFEST ->
                ofClassPath(jar(app, MANIFEST, "Class-Path: BOOT-INF/classes/ BOOT-INF/lib/lib.jar\n"));
            case ABSOLUTE_MANIFEST ->
                ofClassPath(jar(app, MANIFEST, "Class-Path: " + classes.toUri() + "\n  " + lib.toUri() + "\n"));
            case MODULE_PATH -> BuildIdentity.of("", classes + File.pathSeparator + lib.getParent(), null);
            case OWN_LOADER -> {
                URL[] urls = {classes.toUri().toURL(), lib.toUri().toURL()};
                try (URLClassLoader loader = new URLClassLoader(urls, null)) {
                    yield BuildIdentity.of("", "", loader);
                }
            }
        };
    }

    private static String ofClassPath(String... elements) {
        return BuildIdentity.of(String.join(File.pathSeparator, elements), "", null);
    }

    private static void write(Path file, String content) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }

    private String jar(Path file, String... namesAndContents) throws IOException {
        Files.createDirectories(file.getParent());
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(file))) {
            for (int i = 0; i < namesAndContents.length; i += 2) {
                ZipEntry entry = new ZipEntry(namesAndContents[i]);
                entryMillis += 60_000;
                entry.setTime(entryMillis);
                out.putNextEntry(entry);
                out.write(namesAndContents[i + 1].getBytes(UTF_8));
            }
        }
        return file.toString();
    }
}
