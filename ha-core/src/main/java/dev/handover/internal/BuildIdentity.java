package dev.handover.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.handover.logging.internal.Loggers;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Identifies the build of the running application by the content of its class path and module path.
 *
 * <p>A jar counts with the names and checksums in its directory, so nested jars are not opened. A directory counts only
 * with its classes, because logs and data may lie beside them. Locations, file times, the order of the path and the JDK
 * do not count. Modules that are linked into a runtime image are not seen.
 */
public final class BuildIdentity {
    private static final Logger LOG = Loggers.of(BuildIdentity.class);
    private static final List<String> EXPLODED_LAYOUTS = List.of("BOOT-INF", "WEB-INF");
    private static final List<String> MANIFEST_FIELDS = List.of("Main-Class", "Start-Class", "Implementation-Version");
    /** Reached by the class path "." of a container without a working directory. */
    private static final Set<String> SYSTEM_DIRECTORIES = Set.of("/proc", "/sys", "/dev", "/usr", "/var");

    private static final class Current {
        static final String VALUE = of(
                System.getProperty("java.class.path", ""),
                System.getProperty("jdk.module.path", ""),
                BuildIdentity.class.getClassLoader());
    }

    private final Set<File> visited = new HashSet<>();
    /** A sum is independent of the order, which differs between hosts for wildcards and directories. */
    private long sum;

    private BuildIdentity() {}

    /** Returns 12 hexadecimal digits. The first call reads files, so make it at the start and not on an event loop. */
    public static String current() {
        return Current.VALUE;
    }

    static String of(String classPath, String modulePath, @Nullable ClassLoader loader) {
        BuildIdentity build = new BuildIdentity();
        if (!classPath.isEmpty()) {
            for (String element : classPath.split(File.pathSeparator, -1)) {
                build.add(new File(element));
            }
        }
        if (!modulePath.isEmpty()) {
            for (String element : modulePath.split(File.pathSeparator, -1)) {
                build.addModules(new File(element));
            }
        }
        // Servlet containers and launchers have the application in a loader of their own.
        for (ClassLoader next = loader; next != null; next = next.getParent()) {
            if (next instanceof URLClassLoader withUrls) {
                for (URL url : withUrls.getURLs()) {
                    build.addUrl(new File("").toURI(), url.toString());
                }
            }
        }
        return HexFormat.of().toHexDigits(build.sum).substring(0, 12);
    }

    private void addModules(File element) {
        if (isModule(element)) {
            add(element);
            return;
        }
        for (File child : children(element)) {
            if (isModule(child)) {
                add(child);
            }
        }
    }

    private static boolean isModule(File file) {
        return file.getName().endsWith(".jar") || new File(file, "module-info.class").isFile();
    }

    private void addUrl(URI base, String url) {
        boolean isWholeJar = url.startsWith("jar:file:") && url.indexOf("!/") == url.length() - 2;
        String location = isWholeJar ? url.substring("jar:".length(), url.length() - 2) : url;
        try {
            URI resolved = base.resolve(new URI(location.replace(" ", "%20")));
            if ("file".equals(resolved.getScheme())) {
                add(new File(resolved));
            }
        } catch (URISyntaxException | IllegalArgumentException e) {
            LOG.debug("{} names no file, and does not count for the identity of the build", url, e);
        }
    }

    private void add(File element) {
        try {
            File file = element.getCanonicalFile();
            if (!visited.add(file)) {
                return;
            }
            if (file.isDirectory()) {
                addClasses(file, "", new ArrayList<>());
                addExploded(file);
            } else if (file.isFile()) {
                addJar(file);
            }
        } catch (IOException e) { // the class loader skips it, too
            LOG.debug("{} is unreadable, and does not count for the identity of the build", element, e);
        }
    }

    private void addExploded(File root) {
        for (String layout : EXPLODED_LAYOUTS) {
            add(new File(root, layout + "/classes"));
            for (File library : children(new File(root, layout + "/lib"))) {
                if (library.getName().endsWith(".jar")) {
                    add(library);
                }
            }
        }
    }

    private void addJar(File file) throws IOException {
        Manifest manifest;
        try (JarFile jar = new JarFile(file, false)) {
            for (Enumeration<JarEntry> entries = jar.entries(); entries.hasMoreElements(); ) {
                JarEntry entry = entries.nextElement();
                // Launchers generate manifests with absolute paths.
                if (!entry.isDirectory() && !entry.getName().equals(JarFile.MANIFEST_NAME)) {
                    count(entry.getName(), entry.getCrc());
                }
            }
            manifest = jar.getManifest();
        }
        Attributes fields = manifest == null ? new Attributes() : manifest.getMainAttributes();
        for (String name : MANIFEST_FIELDS) {
            String value = fields.getValue(name);
            if (value != null) {
                count(name, checksum(value.getBytes(UTF_8)));
            }
        }
        String further = fields.getValue(Attributes.Name.CLASS_PATH);
        for (String url : further == null ? new String[0] : further.split(" ", -1)) {
            if (!url.isEmpty()) {
                addUrl(file.toURI(), url);
            }
        }
    }

    /** @param parents the directories above this one, to which a symbolic link may lead back */
    private void addClasses(File directory, String prefix, List<File> parents) throws IOException {
        if (parents.contains(directory) || SYSTEM_DIRECTORIES.contains(directory.getPath())) {
            return;
        }
        parents.add(directory);
        for (File child : children(directory)) {
            String name = child.getName();
            if (name.endsWith(".class") && child.isFile()) {
                addClass(child, prefix + name);
            } else if (isPackageName(name) && child.isDirectory()) {
                addClasses(child.getCanonicalFile(), prefix + name + "/", parents);
            }
        }
        parents.remove(directory);
    }

    /** Skips a class that cannot be loaded from its place, such as a compiled page in a server's work directory. */
    private void addClass(File file, String path) {
        try {
            byte[] content = Files.readAllBytes(file.toPath());
            byte[] name = path.substring(0, path.length() - ".class".length()).getBytes(UTF_8);
            if (new String(content, ISO_8859_1).contains(new String(name, ISO_8859_1))) {
                count(path, checksum(content));
            }
        } catch (IOException e) {
            LOG.debug("{} is unreadable, and does not count for the identity of the build", file, e);
        }
    }

    private static boolean isPackageName(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (!Character.isJavaIdentifierPart(name.charAt(i))) {
                return false;
            }
        }
        return Character.isJavaIdentifierStart(name.charAt(0));
    }

    private static File[] children(File directory) {
        File[] children = directory.listFiles();
        return children == null ? new File[0] : children;
    }

    private static long checksum(byte[] content) {
        CRC32 crc = new CRC32();
        crc.update(content);
        return crc.getValue();
    }

    /** Mixes the bits as SplitMix64 does, so that two changes do not cancel each other in the sum. */
    private void count(String name, long checksum) {
        long bits = (long) name.hashCode() << 32 | checksum;
        bits = (bits ^ bits >>> 30) * 0xBF58476D1CE4E5B9L;
        bits = (bits ^ bits >>> 27) * 0x94D049BB133111EBL;
        sum += bits ^ bits >>> 31;
    }
}
