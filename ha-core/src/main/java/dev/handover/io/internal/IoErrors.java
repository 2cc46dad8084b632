package dev.handover.io.internal;

import dev.handover.logging.internal.Passwords;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.NotLinkException;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Explains why an operation on a file or a connection failed. The messages of the JDK's exceptions are not enough:
 * {@link NoSuchFileException} and {@link AccessDeniedException} have only the path, {@link UnknownHostException} has
 * only the name, and others have no message.
 */
public final class IoErrors {
    private static final String USED_UP = "too many open files";

    private IoErrors() {}

    /**
     * Returns the reason, with the file if the exception names one, such as {@code /var/lib/orders: permission denied}.
     * One line; never empty. Passwords are masked.
     */
    public static String reason(@Nullable Throwable failure) {
        Throwable cause = unwrapped(failure);
        if (cause == null) {
            return "unknown reason";
        }
        String reason = Passwords.masked(cause instanceof FileSystemException file ? ofFile(file) : ofOther(cause));
        if (!isOutOfFiles(cause)) {
            return reason;
        }
        boolean said = reason.toLowerCase(Locale.ROOT).contains(USED_UP);
        return reason + (said ? "" : ": " + USED_UP) + OpenFiles.remedy();
    }

    /**
     * Returns whether something could not be opened because the process or the system has no file descriptors left. The
     * same operation may succeed a moment later. The JDK passes on only the system's message, which may be in the
     * user's language. Therefore this method also counts the descriptors.
     */
    public static boolean isOutOfFiles(@Nullable Throwable failure) {
        int links = 0;
        boolean io = false;
        for (Throwable cause = failure; cause != null && links++ < 10; cause = cause.getCause()) {
            if (String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT).contains(USED_UP)) {
                return true;
            }
            io |= cause instanceof IOException;
        }
        return io && OpenFiles.areUsedUp();
    }

    private static @Nullable Throwable unwrapped(@Nullable Throwable failure) {
        Throwable cause = failure;
        while (cause != null
                && cause.getCause() != null
                && (cause instanceof UncheckedIOException
                        || cause instanceof ExecutionException
                        || cause instanceof CompletionException)) {
            cause = cause.getCause();
        }
        return cause;
    }

    private static String ofFile(FileSystemException failure) {
        String why = failure.getReason();
        if (failure instanceof NoSuchFileException) {
            why = why(why, "no such file or directory");
        } else if (failure instanceof AccessDeniedException) {
            why = why(why, "permission denied for user " + System.getProperty("user.name"));
        } else if (failure instanceof NotDirectoryException) {
            why = why(why, "not a directory");
        } else if (failure instanceof FileAlreadyExistsException) {
            why = why(why, "a file of that name exists already");
        } else if (failure instanceof DirectoryNotEmptyException) {
            why = why(why, "the directory is not empty");
        } else if (failure instanceof NotLinkException) {
            why = why(why, "not a symbolic link");
        } else if (failure instanceof FileSystemLoopException) {
            why = why(why, "symbolic links lead round in a circle");
        } else {
            why = why(why, failure.getClass().getSimpleName());
        }
        String file = failure.getFile();
        String other = failure.getOtherFile();
        return (file == null ? "" : file + (other == null ? "" : " -> " + other) + ": ") + why;
    }

    private static String why(@Nullable String given, String otherwise) {
        return given == null || given.isBlank() ? otherwise : given;
    }

    private static String ofOther(Throwable failure) {
        String message = failure.getMessage();
        if (failure instanceof UnknownHostException) {
            return message != null && message.contains(" ") ? message : "unknown host " + message;
        } else if (failure instanceof CharacterCodingException) {
            return "the text is not in UTF-8 (" + message + ")";
        } else if (message != null && !message.isBlank()) {
            return failure instanceof IOException ? message : failure.toString();
        } else if (failure instanceof EOFException) {
            return "the end came too early";
        } else if (failure instanceof ClosedByInterruptException || failure instanceof InterruptedIOException) {
            return "the thread was interrupted";
        } else if (failure instanceof AsynchronousCloseException || failure instanceof ClosedChannelException) {
            return "it was closed";
        } else if (failure instanceof OverlappingFileLockException) {
            return "this process has locked it already";
        }
        return failure.toString();
    }
}
