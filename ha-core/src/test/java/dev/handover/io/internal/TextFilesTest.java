package dev.handover.io.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFilesTest {
    private static final String PASSWORD = "gr\u00fcn";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldDropTheByteOrderMarksOfJoinedFiles(String encoding) throws IOException {
        Path file = Files.writeString(
                directory.resolve("f"), ("\ufeff" + PASSWORD + "\r\n").repeat(2), Charset.forName(encoding));

        assertThat(TextFiles.read(file).lines()).containsExactly(PASSWORD, PASSWORD);
    }

    @ParameterizedTest
    @ValueSource(strings = {"windows-1252", "UTF-16LE"})
    void shouldNotGuessAnEncodingThatHasNoMark(String encoding) throws IOException {
        Path file = Files.writeString(directory.resolve("f"), PASSWORD, Charset.forName(encoding));

        assertThatThrownBy(() -> TextFiles.read(file)).hasMessageContaining(file + " is not text in UTF-8");
    }
}
