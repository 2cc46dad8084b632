package dev.handover.spring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.CompletionHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A service on loopback that answers each connection with one byte or lets it hang, and its two clients. */
final class HangingService implements AutoCloseable {
    /** The highest number of threads that were in {@link #read} at the same time. */
    final AtomicInteger maxBlocked = new AtomicInteger();

    private final AtomicInteger blocked = new AtomicInteger();
    private final ServerSocket server = new ServerSocket(0, 500, InetAddress.getLoopbackAddress());
    private final List<Socket> hanging = new ArrayList<>();
    private int hangingOfFour;
    private int calls;

    HangingService(Executor threads) throws IOException {
        threads.execute(() -> {
            try {
                while (true) {
                    serve(server.accept());
                }
            } catch (IOException e) {
                if (!server.isClosed()) {
                    throw new UncheckedIOException(e);
                }
            }
        });
    }

    private synchronized void serve(Socket call) throws IOException {
        if (calls++ % 4 < hangingOfFour) {
            hanging.add(call);
        } else {
            try (call) {
                call.getOutputStream().write(1);
            }
        }
    }

    synchronized void hang(int ofFourCalls) {
        hangingOfFour = ofFourCalls;
    }

    /** Returns the number of calls that got no answer since the last recovery. */
    synchronized int unanswered() {
        return hanging.size();
    }

    /** Drops the connections that hang, as a restart does, and answers all further calls. */
    synchronized void recover() throws IOException {
        hangingOfFour = 0;
        for (Socket call : hanging) {
            call.close();
        }
        hanging.clear();
    }

    /** Calls the service with a client that has no time-out and ignores interrupts. */
    int read() {
        maxBlocked.accumulateAndGet(blocked.incrementAndGet(), Math::max);
        try (Socket socket = new Socket(server.getInetAddress(), server.getLocalPort())) {
            return socket.getInputStream().read();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            blocked.decrementAndGet();
        }
    }

    /** Calls the service without a thread. Cancelling the future closes the connection. */
    CompletableFuture<Integer> readLater() {
        CompletableFuture<Integer> answer = new CompletableFuture<>();
        try {
            AsynchronousSocketChannel channel = AsynchronousSocketChannel.open();
            channel.connect(
                    server.getLocalSocketAddress(),
                    answer,
                    then(connected -> channel.read(ByteBuffer.allocate(1), answer, then(answer::complete))));
            answer.whenComplete((bytes, failure) -> close(channel));
            return answer;
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static <V> CompletionHandler<V, CompletableFuture<Integer>> then(Consumer<V> next) {
        return new CompletionHandler<>() {
            @Override
            public void completed(V value, CompletableFuture<Integer> answer) {
                next.accept(value);
            }

            @Override
            public void failed(Throwable failure, CompletableFuture<Integer> answer) {
                answer.completeExceptionally(failure);
            }
        };
    }

    private static void close(AsynchronousSocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        recover();
    }
}
