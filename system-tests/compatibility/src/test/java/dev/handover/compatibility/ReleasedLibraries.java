package dev.handover.compatibility;

import dev.handover.Await;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Set;
import javax.sql.DataSource;

/** The libraries of the last release, beside those of today in the same JVM. All other libraries are shared. */
final class ReleasedLibraries implements AutoCloseable {
    /** The classes of the tests that both class loaders use. */
    private static final Set<String> SHARED = Set.of(
            Instance.class.getName(),
            SiteInstance.class.getName(),
            DatabaseInstance.class.getName(),
            Await.class.getName());

    private final URLClassLoader classes;

    ReleasedLibraries() throws IOException {
        URL tests = NodeInstance.class.getProtectionDomain().getCodeSource().getLocation();
        classes = new URLClassLoader(new URL[] {Release.last().jar().toUri().toURL(), tests}, new OtherLibraries());
    }

    Instance start(String name, String group, String zooKeeper, Path directory, int maxFeatureLevel)
            throws ReflectiveOperationException {
        var constructor = classes.loadClass(NodeInstance.class.getName())
                .getDeclaredConstructor(String.class, String.class, String.class, Path.class, int.class);
        constructor.setAccessible(true); // another class loader makes it another package
        return (Instance) constructor.newInstance(name, group, zooKeeper, directory, maxFeatureLevel);
    }

    SiteInstance startOnSite(String name, int port, String voters, String otherSite, boolean second, Path directory)
            throws ReflectiveOperationException {
        var constructor = classes.loadClass(SiteNode.class.getName())
                .getDeclaredConstructor(String.class, int.class, String.class, String.class, boolean.class, Path.class);
        constructor.setAccessible(true);
        return (SiteInstance) constructor.newInstance(name, port, voters, otherSite, second, directory);
    }

    DatabaseInstance startDisposable(DataSource database, Path directory) throws ReflectiveOperationException {
        var constructor =
                classes.loadClass(DatabaseNode.class.getName()).getDeclaredConstructor(DataSource.class, Path.class);
        constructor.setAccessible(true);
        return (DatabaseInstance) constructor.newInstance(database, directory);
    }

    DatabaseInstance startDisposable(DataSource database, Path directory, boolean writesThrough, Path archive)
            throws ReflectiveOperationException {
        var constructor = classes.loadClass(DatabaseNode.class.getName())
                .getDeclaredConstructor(DataSource.class, Path.class, boolean.class, Path.class);
        constructor.setAccessible(true);
        return (DatabaseInstance) constructor.newInstance(database, directory, writesThrough, archive);
    }

    @Override
    public void close() throws IOException {
        classes.close();
    }

    private static final class OtherLibraries extends ClassLoader {
        OtherLibraries() {
            super(ReleasedLibraries.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("dev.handover.") && !SHARED.contains(name)) {
                throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
        }
    }
}
