package dev.handover.testkit.internal.files;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A path with the syntax of Linux. The working directory is the root. Paths of two views are never equal. */
final class DiskPath implements Path {
    static final String SCHEME = "simulated";

    private final FileSystem view;
    private final boolean absolute;
    /** Has no element for the root and for the empty path. */
    private final List<String> names;

    private final String text;

    private DiskPath(FileSystem view, boolean absolute, List<String> names) {
        this.view = view;
        this.absolute = absolute;
        this.names = names;
        text = (absolute ? "/" : "") + String.join("/", names);
    }

    static DiskPath parse(FileSystem view, String text) {
        if (text.indexOf('\0') >= 0) {
            throw new InvalidPathException(text, "Nul character not allowed");
        }
        List<String> names = new ArrayList<>(Arrays.asList(text.split("/", -1)));
        names.removeIf(String::isEmpty);
        return new DiskPath(view, text.startsWith("/"), names);
    }

    /** Returns the path as one of this view, and throws {@link ProviderMismatchException} if it is not. */
    static DiskPath of(FileSystem view, Path path) {
        if (path instanceof DiskPath own && own.view == view) {
            return own;
        }
        throw new ProviderMismatchException(
                path + " belongs to another file system or process; convert it to a string");
    }

    Location location() {
        return Location.of(names, text);
    }

    private boolean isEmpty() {
        return text.isEmpty();
    }

    /** Returns the names as {@link Path} counts them: the empty path has one. */
    private List<String> elements() {
        return isEmpty() ? List.of("") : names;
    }

    @Override
    public FileSystem getFileSystem() {
        return view;
    }

    @Override
    public boolean isAbsolute() {
        return absolute;
    }

    @Override
    public @Nullable Path getRoot() {
        return absolute ? new DiskPath(view, true, List.of()) : null;
    }

    @Override
    public @Nullable Path getFileName() {
        return getNameCount() == 0 ? null : getName(getNameCount() - 1);
    }

    @Override
    public @Nullable Path getParent() {
        return names.size() > (absolute ? 0 : 1)
                ? new DiskPath(view, absolute, names.subList(0, names.size() - 1))
                : null;
    }

    @Override
    public int getNameCount() {
        return elements().size();
    }

    @Override
    public Path getName(int index) {
        return subpath(index, index + 1);
    }

    @Override
    public Path subpath(int begin, int end) {
        if (begin < 0 || end <= begin || end > getNameCount()) {
            throw new IllegalArgumentException(text + " has no names from " + begin + " to " + end);
        }
        return isEmpty() ? this : new DiskPath(view, false, names.subList(begin, end));
    }

    @Override
    public boolean startsWith(Path other) {
        return other instanceof DiskPath path
                && path.view == view
                && path.absolute == absolute
                && path.getNameCount() <= getNameCount()
                && elements().subList(0, path.getNameCount()).equals(path.elements());
    }

    @Override
    public boolean endsWith(Path other) {
        if (!(other instanceof DiskPath path) || path.view != view || path.getNameCount() > getNameCount()) {
            return false;
        }
        return path.absolute
                ? equals(path)
                : elements()
                        .subList(getNameCount() - path.getNameCount(), getNameCount())
                        .equals(path.elements());
    }

    @Override
    public DiskPath normalize() {
        List<String> kept = new ArrayList<>();
        for (String name : names) {
            if (name.equals("..")
                    && !kept.isEmpty()
                    && !kept.get(kept.size() - 1).equals("..")) {
                kept.remove(kept.size() - 1);
            } else if (!name.equals(".") && !(absolute && name.equals(".."))) {
                kept.add(name);
            }
        }
        return new DiskPath(view, absolute, kept);
    }

    @Override
    public Path resolve(Path other) {
        DiskPath path = of(view, other);
        if (path.absolute) {
            return path;
        }
        List<String> all = new ArrayList<>(names);
        all.addAll(path.names);
        return new DiskPath(view, absolute, all);
    }

    @Override
    public Path relativize(Path other) {
        List<String> from = normalize().names;
        List<String> to = of(view, other).normalize().names;
        int common = 0;
        while (common < Math.min(from.size(), to.size()) && from.get(common).equals(to.get(common))) {
            common++;
        }
        if (other.isAbsolute() != absolute || from.lastIndexOf("..") >= common) {
            throw new IllegalArgumentException("no relative path leads from " + this + " to " + other);
        }
        List<String> steps = new ArrayList<>(Collections.nCopies(from.size() - common, ".."));
        steps.addAll(to.subList(common, to.size()));
        return new DiskPath(view, false, steps);
    }

    /** Returns a URI for messages. Only the provider of the same view can convert it back. */
    @Override
    public URI toUri() {
        try {
            return new URI(SCHEME, "", toAbsolutePath().text, null, null);
        } catch (URISyntaxException e) {
            throw new IllegalStateException("defect: an absolute path has no URI: " + this, e);
        }
    }

    @Override
    public DiskPath toAbsolutePath() {
        return absolute ? this : new DiskPath(view, true, names);
    }

    @Override
    public Path toRealPath(LinkOption... options) throws IOException {
        view.provider().checkAccess(this);
        return toAbsolutePath().normalize();
    }

    @Override
    public WatchKey register(WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers) {
        throw new ProviderMismatchException("a simulated disk cannot be watched");
    }

    @Override
    public int compareTo(Path other) {
        return text.compareTo(((DiskPath) other).text);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DiskPath path && path.view == view && path.text.equals(text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
