package io.quorate.app.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.model.Printable;
import io.quorate.service.backup.Backup;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate restore}. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        description = "Restores a backup into a running node. By default it only adds what is missing.")
public final class RestoreCommand implements Callable<Integer> {

    private static final int EXIT_INCOMPLETE = 3;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call()
    private CommandSpec spec;

    @Mixin
    private NodeClient node = new NodeClient();

    @Parameters(paramLabel = "FILE", description = "A file created by 'quorate backup'.")
    private Path file = Path.of("");

    @Option(
            names = "--replace",
            description =
                    "Also overwrites entries that differ from the backup, and removes entries that the backup lacks.")
    private boolean replaceExisting;

    @Option(names = "--dry-run", description = "Reports what would change, and changes nothing.")
    private boolean isDryRun;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IOException(file + " is not a readable file; check the name and the permissions");
        }
        try (InputStream in = Files.newInputStream(file)) {
            Backup.verify(in);
        } catch (Backup.UnreadableException e) {
            throw new IOException(file + ": " + e.getMessage() + ". Nothing was changed", e);
        }
        JsonNode report = node.upload("/restore?replace=" + replaceExisting + "&dryRun=" + isDryRun, file);
        PrintWriter out = spec.commandLine().getOut();
        out.println("Backup taken at " + report.path("takenAt").asText()
                + (isDryRun ? " (dry run: nothing was changed)" : ""));
        out.println("Restored: " + formatCounts(report.path("restored")));
        if (replaceExisting) {
            out.println("Removed: " + formatCounts(report.path("removed")));
        }
        if (!report.path("kept").isEmpty()) {
            out.println("Differs from the backup but was kept (see --replace): " + formatCounts(report.path("kept")));
        }
        report.path("warnings").forEach(warning -> out.println("Warning: " + Printable.escapeLine(warning.asText())));
        return report.path("isComplete").asBoolean(true) ? 0 : EXIT_INCOMPLETE;
    }

    private static String formatCounts(JsonNode countsByKind) {
        return countsByKind.isEmpty()
                ? "nothing"
                : countsByKind.properties().stream()
                        .map(kind -> kind.getKey() + "=" + kind.getValue())
                        .collect(Collectors.joining(", "));
    }
}
