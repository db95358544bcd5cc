package io.quorate.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a file in UTF-8, or in UTF-16 with a byte order mark, which a redirection in Windows PowerShell writes. */
final class TextFile {

    static final String STANDARD_INPUT = "-";

    private TextFile() {}

    /** @throws CommandFailedException if the file cannot be read, is too long or has another encoding */
    static String read(String file, int maxBytes) {
        byte[] bytes = readBytes(file, maxBytes + 1);
        if (bytes.length > maxBytes) {
            throw new CommandFailedException(file + " has more than " + maxBytes + " bytes; split the file");
        }
        int firstTwoBytes = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        Charset charset =
                firstTwoBytes == 0xFEFF || firstTwoBytes == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        CharBuffer text = CharBuffer.allocate(bytes.length);
        boolean isInvalid =
                charset.newDecoder().decode(ByteBuffer.wrap(bytes), text, true).isError();
        text.flip();
        if (isInvalid) {
            long line = (text + " ").lines().count();
            throw new CommandFailedException(
                    file + ":" + line + ": the text is not valid " + charset + "; save the file as UTF-8");
        }
        return text.toString();
    }

    private static byte[] readBytes(String file, int limit) {
        try {
            if (file.equals(STANDARD_INPUT)) {
                return System.in.readNBytes(limit);
            }
            try (InputStream in = Files.newInputStream(Path.of(file))) {
                return in.readNBytes(limit);
            }
        } catch (NoSuchFileException e) {
            throw new CommandFailedException("Cannot read " + file + ": no such file");
        } catch (AccessDeniedException e) {
            throw new CommandFailedException("Cannot read " + file + ": permission denied");
        } catch (IOException e) {
            throw new CommandFailedException("Cannot read " + file + ": " + e.getMessage());
        }
    }
}
