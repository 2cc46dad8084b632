package dev.handover.evidence.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records and checkpoints are the same in whichever form other programs have stored them. */
class StoredFormsTest {
    private static final long SEED = 11;

    @TempDir
    Path directory;

    private static RecordChain chain(Random random, int records) {
        RecordChain chain = new RecordChain(List.of());
        for (int i = 0; i < records; i++) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("detail", "a \"quoted\" <text> of c:\\data, {\"number\":1} " + text(random));
            fields.put("from", i % 2 == 0 ? null : "b");
            fields.put("recoveryMicros", random.nextLong());
            fields.put("drill", random.nextBoolean());
            chain = chain.with(fields, null, 96 << 10);
        }
        return chain;
    }

    private static String text(Random random) {
        return random.ints(random.nextInt(30), 0, 0x2100)
                .mapToObj(code -> String.valueOf((char) code))
                .collect(Collectors.joining());
    }

    private static String quotedPrintable(String text) {
        StringBuilder mail = new StringBuilder();
        int column = 0;
        for (char c : text.toCharArray()) {
            String next = c == '=' ? "=3D" : c > '~' ? hex(c) : String.valueOf(c);
            if (c != '\n' && column + next.length() > 75) {
                mail.append("=\r\n");
                column = 0;
            }
            mail.append(c == '\n' ? "\r\n" : next);
            column = c == '\n' ? 0 : column + next.length();
        }
        return mail.toString();
    }

    private static String hex(char c) {
        StringBuilder hex = new StringBuilder();
        for (byte each : String.valueOf(c).getBytes(StandardCharsets.UTF_8)) {
            hex.append(String.format("=%02X", each));
        }
        return hex.toString();
    }

    private static String wrapped(String text, int width) {
        return text.lines()
                .map(line -> line.replaceAll("(.{" + width + "})(?=.)", "$1\n"))
                .collect(Collectors.joining("\n"));
    }

    private static String spaced(String export) { // as a program for JSON formats it
        return export.lines()
                .map(line -> FlatJson.read(line).entrySet().stream()
                        .map(field -> "  \"" + field.getKey() + "\" : "
                                + (field.getValue() instanceof String
                                        ? FlatJson.write(Map.of("", field.getValue()))
                                                .replaceAll("^\\{\"\":|}$", "")
                                                .replace("\\u003c", "<")
                                                .replace("\\u000a", "\\n")
                                                .replace("/", "\\/")
                                        : field.getValue()))
                        .collect(Collectors.joining(",\n", "{\n", "\n}")))
                .collect(Collectors.joining(",\n", "[\n", "\n]\n"));
    }

    @Test
    void shouldReadRecordsInEachFormAndFindAChangeInEach() {
        Map<String, UnaryOperator<String>> forms = new LinkedHashMap<>();
        forms.put("as exported", text -> text);
        forms.put("line ends of Windows", text -> text.replace("\n", "\r\n"));
        forms.put("line ends twice", text -> text.replace("\n", "\r\r\n"));
        forms.put("line ends of old Macs", text -> text.replace('\n', '\r'));
        forms.put("byte order mark", text -> "\ufeff" + text);
        forms.put("no line end", String::strip);
        forms.put("blanks and empty lines", text -> "\n" + text.replace("\n", " \t\n\n") + "\n");
        forms.put("quoted in a mail", text -> text.replaceAll("(?m)^(?=.)", "> "));
        forms.put("quoted-printable", StoredFormsTest::quotedPrintable);
        forms.put("wrapped", text -> wrapped(text, 200));
        forms.put("wrapped in short lines", text -> wrapped(text, 72));
        forms.put("wrapped at blanks", text -> text.replaceAll("(.{50,}?) ", "$1\n"));
        forms.put("typographic quotes", text -> text.replaceAll("\"([^\"]*)\"", "\u201c$1\u201d"));
        forms.put("formatted", StoredFormsTest::spaced);
        Random random = new Random(SEED);
        for (int round = 0; round < 20; round++) {
            RecordChain chain = chain(random, 1 + random.nextInt(5));
            forms.forEach((name, form) -> {
                ChainCheck check = ChainCheck.read(form.apply(chain.text()));
                assertThat(check.finding()).as(name).isNull();
                assertThat(check.records()).as(name).isEqualTo(chain.records());

                String changed = chain.text().replaceFirst("of c:", "of d:");
                ChainCheck.Finding finding =
                        ChainCheck.read(form.apply(changed)).finding();
                assertThat(finding).as(name).isNotNull();
                assertThat(finding.record()).as(name).isEqualTo(1);
            });
        }
    }

    @Test
    void shouldReadFilesOfPowerShellAndCompressedOnes() throws IOException {
        RecordChain chain = chain(new Random(SEED), 3);
        String windows = chain.text().replace("\n", "\r\n");
        Map<String, byte[]> files = new LinkedHashMap<>();
        files.put("> in PowerShell 5", joined("\ufeff" + windows, StandardCharsets.UTF_16LE, ""));
        files.put("UTF-16, the other order", joined("\ufeff" + windows, StandardCharsets.UTF_16BE, ""));
        files.put("UTF-16 without a mark", joined(windows, StandardCharsets.UTF_16LE, ""));
        files.put("UTF-32", joined("\ufeff" + windows, Charset.forName("UTF-32LE"), ""));
        files.put("UTF-8 with a mark", joined("\ufeff" + windows, StandardCharsets.UTF_8, ""));
        String first = chain.records().get(0).line() + "\r\n";
        files.put(
                ">> behind a file in UTF-8",
                joined(windows.substring(first.length()), StandardCharsets.UTF_16LE, first));
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(chain.text().getBytes(StandardCharsets.UTF_8));
        }
        files.put("gzip", packed.toByteArray());
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            Path path = Files.write(directory.resolve("records"), file.getValue());
            assertThat(ChainCheck.read(StoredText.read(path)))
                    .as(file.getKey())
                    .isEqualTo(new ChainCheck(chain.records(), 3, null));
        }
        Path zip = Files.write(directory.resolve("records.zip"), new byte[] {'P', 'K', 3, 4});
        assertThatThrownBy(() -> StoredText.read(zip)).hasMessageContaining("records.zip is a ZIP file");
    }

    private static byte[] joined(String text, Charset encoding, String before) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.writeBytes(before.getBytes(StandardCharsets.UTF_8));
        all.writeBytes(text.getBytes(encoding));
        return all.toByteArray();
    }

    @Test
    void shouldNameAFormThatCannotBeChecked() {
        String line = chain(new Random(SEED), 1).records().get(0).line();
        Map<String, Object> sorted = new java.util.TreeMap<>(FlatJson.read(line));

        assertThat(problem(FlatJson.write(sorted))).contains("a program has sorted the fields");
        assertThat(problem("\"number\",\"detail\"\r\n1,\"x\"\r\n")).contains("this is a table for people (--csv)");
        assertThat(problem(line.substring(0, line.length() - 20))).contains("record 1 was cut off within the line");
    }

    private static String problem(String export) {
        ChainCheck.Finding finding = ChainCheck.read(export).finding();
        return finding == null ? "" : finding.problem();
    }

    @Test
    void shouldFindCheckpointsInTheLinesOfLogCollectors() {
        Random random = new Random(SEED);
        Map<String, UnaryOperator<String>> forms = new LinkedHashMap<>();
        forms.put("plain", line -> line);
        forms.put("prefixed", line -> "billing-1  | Dec 23 10:00:00 host app[17]: " + line);
        forms.put("JSON", StoredFormsTest::json);
        forms.put(
                "JSON of PowerShell", line -> json(line).replace("=", "\\u003d").replace("+", "\\u002B"));
        forms.put("JSON in Docker's JSON", line -> json(json(line).replace("/", "\\/")));
        forms.put("three times", line -> json(json(json(line))));
        forms.put("coloured", line -> line.replace("handover", "\u001b[01;31m\u001b[Khandover\u001b[m\u001b[K"));
        forms.put("coloured in JSON", line -> json("\u001b[32m" + line.replace(" — ", "\u001b[0m — ")));
        forms.put("rsyslog", line -> "#033[32m" + line.replace("—", "#342#200#224") + "#033[0m");
        forms.put("journald's bytes", line -> "{\"MESSAGE\":" + bytes("\u001b[32m" + line) + "}");
        forms.put("logfmt", line -> "level=info msg=\"" + line + "\"");
        forms.put("mail", StoredFormsTest::quotedPrintable);
        forms.put("ASCII", line -> line.replace('—', '?'));
        for (int width : new int[] {40, 60, 80, 120}) {
            forms.put("wrapped at " + width, line -> wrapped(line, width).replace("\n", "\r\n    "));
        }
        for (int round = 0; round < 50; round++) {
            byte[] hash = new byte[32];
            byte[] signature = new byte[68];
            random.nextBytes(hash);
            random.nextBytes(signature);
            String origin = SignedCheckpoint.origin("shop " + random.nextInt(1000));
            boolean isSigned = random.nextBoolean();
            SignedCheckpoint checkpoint = new SignedCheckpoint(
                    origin,
                    new Checkpoint(
                            1 + random.nextInt(100_000),
                            java.util.HexFormat.of().formatHex(hash),
                            random.nextBoolean() ? "0123456789abcdef" : ""),
                    isSigned ? origin : "",
                    isSigned ? signature : new byte[0]);
            String line =
                    "[orders b] recorded failover from a to b in epoch 7: 38 ms, 0 lost; checkpoint " + checkpoint;
            forms.forEach((name, form) -> assertThat(SignedCheckpoint.find("12:00 INFO dev.handover.Node started\n"
                            + form.apply(line) + "\n12:00 INFO handover/default 17 is no checkpoint\n"))
                    .as(name)
                    .extracting(SignedCheckpoint::toString)
                    .containsExactly(checkpoint.toString()));
        }
    }

    @Test
    void shouldReadLongMessagesOfJournald() {
        String checkpoint = SignedCheckpoint.of("shop", new Checkpoint(7, "ab".repeat(32), "0123456789abcdef"), null)
                .toString();

        assertThat(SignedCheckpoint.find(bytes("x".repeat(50_000) + " " + checkpoint)))
                .extracting(SignedCheckpoint::toString)
                .containsExactly(checkpoint);
    }

    private static String json(String text) {
        return FlatJson.write(Map.of("log", text));
    }

    private static String bytes(String text) {
        StringBuilder numbers = new StringBuilder("[");
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            numbers.append(numbers.length() > 1 ? "," : "").append(each & 0xff);
        }
        return numbers.append(']').toString();
    }
}
