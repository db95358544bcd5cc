package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** Extracts commands and settings from a Markdown page of the manual, or from a section of a page. */
record ManualPage(String text) {

    private static final Pattern COMMAND = Pattern.compile(
            "^ {4}((?:export|quorate|quorate-client) .*)|`(quorate(?:-client)? [^`]+)`", Pattern.MULTILINE);

    static ManualPage read(String path) throws IOException {
        return new ManualPage(Files.readString(Path.of(path)));
    }

    /** Returns the text between the given second-level heading and the next such heading. */
    ManualPage section(String title) {
        String heading = "## " + title + "\n";
        assertThat(text).contains(heading);
        int start = text.indexOf(heading) + heading.length();
        int end = text.indexOf("\n## ", start);
        return new ManualPage(end < 0 ? text.substring(start) : text.substring(start, end));
    }

    List<String> codeBlocks(String language) {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(text)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Returns the Quorate and {@code export} commands found in indented blocks and code spans, in page order. */
    List<String> commands() {
        return COMMAND.matcher(text)
                .results()
                .map(match -> Objects.requireNonNullElse(match.group(1), match.group(2)))
                .map(command -> command.replaceAll("\n *", " "))
                .toList();
    }
}
