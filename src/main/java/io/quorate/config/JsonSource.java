package io.quorate.config;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses a JSON file and records the line of each key. Unlike orchestrator and ham4db, allows Java-style comments and
 * trailing commas.
 */
final class JsonSource {

    private static final ObjectMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                    .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
                    .build())
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
            .build();

    private final Path file;
    private final Findings findings;
    private final List<SourceFile.Entry> entries = new ArrayList<>();

    private JsonSource(Path file, Findings findings) {
        this.file = file;
        this.findings = findings;
    }

    /** Reads the file, and adds I/O and syntax errors to the findings. */
    static SourceFile read(Path file, Path resolvedPath, Findings findings) {
        return new JsonSource(file, findings).read(resolvedPath);
    }

    private SourceFile read(Path resolvedPath) {
        Optional<String> text = textOf(resolvedPath);
        boolean isComplete = text.isPresent() && parse(text.get());
        return new SourceFile(entries, isComplete);
    }

    private Optional<String> textOf(Path resolvedPath) {
        try {
            String text = FileErrors.readText(resolvedPath);
            // A syntax error would quote such text, in which secrets cannot be found and masked.
            return text.contains("\0") ? reportUnreadable("is not UTF-8 text") : Optional.of(text);
        } catch (NoSuchFileException e) {
            return reportUnreadable("does not exist");
        } catch (CharacterCodingException e) {
            return reportUnreadable("is not UTF-8 text");
        } catch (IOException e) {
            return reportUnreadable(
                    Files.isDirectory(resolvedPath)
                            ? "is a directory; specify a file instead"
                            : "cannot be read: " + FileErrors.reason(e));
        }
    }

    private Optional<String> reportUnreadable(String reason) {
        findings.fileError(ConfigLocation.of(file), "the configuration file " + file + " " + reason);
        return Optional.empty();
    }

    private boolean parse(String text) {
        try (JsonParser parser = MAPPER.createParser(text)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                findings.fileError(
                        ConfigLocation.of(file),
                        "a configuration file must be one JSON object, enclosed in { and }; to use only the"
                                + " defaults, write {}");
                return false;
            }
            readEntries(parser);
            return requireEnd(parser);
        } catch (JsonProcessingException e) {
            SyntaxError error = SyntaxError.of(e, text);
            findings.fileError(new ConfigLocation(file, error.line()), error.message());
            return false;
        } catch (IOException e) {
            throw new IllegalStateException("Internal error: I/O failure while parsing an in-memory string", e);
        }
    }

    private void readEntries(JsonParser parser) throws IOException {
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            int line = parser.currentTokenLocation().getLineNr();
            parser.nextToken();
            entries.add(new SourceFile.Entry(name, parser.readValueAsTree(), new ConfigLocation(file, line)));
        }
    }

    private boolean requireEnd(JsonParser parser) {
        int line = parser.currentTokenLocation().getLineNr();
        boolean isAtEnd;
        try {
            isAtEnd = parser.nextToken() == null;
        } catch (IOException e) {
            isAtEnd = false;
        }
        if (!isAtEnd) {
            findings.fileError(
                    new ConfigLocation(file, line),
                    "the JSON object ends here, but more text follows; remove this } or that text");
        }
        return isAtEnd;
    }
}
