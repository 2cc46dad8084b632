package dev.handover.jmh.sites;

import dev.handover.examples.harness.LocalSecret;
import java.io.EOFException;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a {@link LocalSite} in its own JVM and {@link Namespace}, and calls it over standard input and output. */
final class SiteProcess implements AutoCloseable {
    private final Process process;
    private final Path device;
    private final ObjectOutputStream calls;
    private final ObjectInputStream results;

    SiteProcess(Place place, Path directory) throws IOException {
        device = directory.resolve(place + ".tap").toAbsolutePath();
        List<String> java = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx2g",
                "-Xlog:disable",
                "-cp",
                System.getProperty("java.class.path"),
                SiteProcess.class.getName(),
                place.name(),
                directory.toString());
        ProcessBuilder site = new ProcessBuilder(Namespace.around(java, place, device));
        site.environment().put(LocalSecret.VARIABLE, LocalSecret.VALUE);
        process = site.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try {
            results = new ObjectInputStream(process.getInputStream());
        } catch (EOFException e) {
            throw new IOException("A site has not started. It needs Linux, root, unshare and iproute2", e);
        }
        calls = new ObjectOutputStream(process.getOutputStream());
    }

    long pid() {
        return process.pid();
    }

    /** Returns the file at which the frames of the namespace are read and written. */
    Path device() {
        return device;
    }

    Site site() {
        return (Site) Proxy.newProxyInstance(
                Site.class.getClassLoader(),
                new Class<?>[] {Site.class},
                (proxy, method, arguments) -> call(method.getName(), arguments));
    }

    private @Nullable Object call(String method, Object @Nullable [] arguments) throws Exception {
        calls.writeObject(method);
        calls.writeObject(arguments);
        calls.reset();
        calls.flush();
        Object result = results.readObject();
        if (result instanceof IOException failure) {
            throw failure;
        }
        return result;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    /** Answers calls until standard input ends. */
    public static void main(String[] arguments) throws Exception {
        ObjectOutputStream results = new ObjectOutputStream(System.out);
        results.flush();
        System.setOut(System.err);
        LocalSite site = new LocalSite(Place.valueOf(arguments[0]), Path.of(arguments[1]));
        site.startClient();
        try {
            for (ObjectInputStream calls = new ObjectInputStream(System.in); ; results.flush()) {
                results.writeObject(invoke(site, (String) calls.readObject(), (Object[]) calls.readObject()));
                results.reset();
            }
        } catch (EOFException benchmarkHasEnded) {
            Runtime.getRuntime().halt(0);
        }
    }

    private static @Nullable Object invoke(Site site, String name, Object[] arguments) throws IllegalAccessException {
        Method method = Stream.of(Site.class.getMethods())
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow();
        try {
            return method.invoke(site, arguments);
        } catch (InvocationTargetException e) {
            return new IOException(name + " failed: " + e.getCause());
        }
    }
}
