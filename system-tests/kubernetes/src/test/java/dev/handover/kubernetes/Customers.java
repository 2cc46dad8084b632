package dev.handover.kubernetes;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.handover.harness.Child;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * A process that requests each page of {@link Orders} again and again, each time on a new connection and without a
 * retry. It prints each {@link Request}.
 */
final class Customers {
    static final String PLAIN = "GET:/about";
    static final String ORDER = "POST:/orders";
    static final String COUNT = "GET:/orders";
    static final List<String> PAGES = List.of(PLAIN, ORDER, COUNT);

    private static final int CONNECT_MILLIS = 500;
    private static final int ANSWER_MILLIS = 20_000;
    private static final long PAUSE_NANOS = 50_000_000;

    /** @param number what the page has answered; -1 if the request has failed */
    record Request(String page, long begun, long ended, long number, String problem) {
        static Request parse(String line) {
            String[] words = line.split(" ", 5);
            return new Request(
                    words[0], Long.parseLong(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3]), words[4]);
        }

        boolean failed() {
            return number < 0;
        }
    }

    private Customers() {}

    /** Argument: the address of the service. */
    public static void main(String[] arguments) {
        Child.endWithParent();
        for (String page : PAGES) {
            new Thread(() -> {
                        while (true) {
                            long begun = System.nanoTime();
                            String result = request(arguments[0], page);
                            System.out.println(page + " " + begun + " " + System.nanoTime() + " " + result);
                            LockSupport.parkNanos(PAUSE_NANOS);
                        }
                    })
                    .start();
        }
    }

    private static String request(String service, String page) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(service, 80), CONNECT_MILLIS);
            socket.setSoTimeout(ANSWER_MILLIS);
            socket.getOutputStream().write((page.replace(':', ' ') + " HTTP/1.0\r\n\r\n").getBytes(US_ASCII));
            String answer = new String(socket.getInputStream().readAllBytes(), US_ASCII);
            return answer.matches("(?s)HTTP/1.1 200.*\r\n\r\n\\d+")
                    ? answer.substring(answer.lastIndexOf('\n') + 1) + " -"
                    : "-1 " + answer.lines().findFirst().orElse("no answer");
        } catch (IOException e) {
            return "-1 " + e;
        }
    }
}
