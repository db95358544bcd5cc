package io.quorate.app.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.app.migration.ApiReader;
import io.quorate.app.migration.BackendSource;
import io.quorate.app.migration.SourceApi;
import io.quorate.config.Configuration;
import io.quorate.config.keys.Values;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.Printable;
import io.quorate.service.api.v2.DocumentCodec;
import io.quorate.service.api.v2.ImportReport;
import io.quorate.service.api.v2.ImportRequest;
import io.quorate.service.imports.ImportPlan;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate import}: reads the state of orchestrator or ham4db and sends it to a running node. */
@Command(
        name = "import",
        mixinStandardHelpOptions = true,
        description =
                "Imports the state of orchestrator or ham4db into the running node at --url. Never changes the source, and can be repeated.")
public final class ImportCommand implements Callable<Integer> {

    private static final int EXIT_INCOMPLETE = 3;
    private static final String ROW_FORMAT = "%-16s %9s %10s %8s %8s%n";

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call()
    private CommandSpec spec;

    @Parameters(
            arity = "0..1",
            paramLabel = "SOURCE",
            description = "A SQLite backend file, or the URL of a running orchestrator or ham4db."
                    + " Default: the SQLite or MySQL backend in the --config file.")
    private String source = "";

    @Mixin
    private ConfigFiles configFiles = new ConfigFiles();

    @Mixin
    private NodeClient node = new NodeClient();

    @Option(names = "--dry-run", description = "Shows what would be imported. Also works without a running node.")
    private boolean isDryRun;

    @Option(
            names = "--replace",
            description =
                    "Gives the source precedence: overwrites entries that differ, removes downtimes and promotion rules"
                            + " that no longer exist in the source, and copies the global recovery switch.")
    private boolean replace;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (source.isEmpty() != spec.commandLine().getParseResult().hasMatchedOption("--config")) {
            throw new ParameterException(spec.commandLine(), "Give either SOURCE or --config");
        }
        if (!source.isEmpty()) {
            return send(readSource(), Values.DEFAULTS);
        }
        Optional<Configuration> configuration =
                configFiles.load(spec.commandLine().getErr());
        return configuration.isEmpty() ? 1 : send(BackendSource.read(configuration.get()), configuration.get());
    }

    private Optional<ImportRequest> readSource() {
        if (source.matches("(?i)https?://.*")) {
            return Optional.of(ApiReader.read(
                    new SourceApi(node.newHttpClient(), source, NodeClient.credentialsFromEnvironment("ORCHESTRATOR")),
                    Instant.now()));
        }
        if (source.contains("://") || source.contains("@tcp(") || source.endsWith(".json")) {
            throw new ParameterException(
                    spec.commandLine(),
                    "SOURCE must be a SQLite file or an HTTP URL; for a configuration file or a MySQL backend, use --config FILE");
        }
        return BackendSource.readSqlite(Path.of(source));
    }

    private int send(Optional<ImportRequest> sourceState, Values settings) throws IOException, InterruptedException {
        ImportRequest request =
                sourceState.orElseThrow(() -> new IOException((source.isEmpty() ? "the configured backend" : source)
                        + " has no orchestrator or ham4db tables; check the file or schema name"));
        try {
            JsonNode response =
                    node.post("/imports?dryRun=" + isDryRun + "&replace=" + replace, DocumentCodec.toBytes(request));
            return print(request, DocumentCodec.read(DocumentCodec.toBytes(response), ImportReport.class));
        } catch (IOException e) {
            if (!isDryRun || !(e.getCause() instanceof ConnectException)) {
                throw e;
            }
            spec.commandLine()
                    .getErr()
                    .println("warning: no node is running at " + node.baseUrl() + "; assuming an empty store");
            return print(
                    request,
                    ImportPlan.of(request, replace, ReplicatedState.EMPTY, settings, Instant.now())
                            .report());
        }
    }

    /** Returns the exit code. */
    private int print(ImportRequest request, ImportReport report) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(
                (isDryRun ? "Dry run; would import from " : "Imported from ") + Printable.escapeLine(request.source()));
        out.printf(ROW_FORMAT, "", "imported", "unchanged", "skipped", "removed");
        report.counts()
                .forEach(count -> out.printf(
                        ROW_FORMAT,
                        count.kind(),
                        count.imported(),
                        count.unchanged(),
                        count.skipped(),
                        count.removed()));
        out.println("Global recovery switch: " + (report.recoveriesDisabled() ? "disabled" : "enabled"));
        report.warnings().forEach(warning -> out.println("warning: " + Printable.escapeLine(warning)));
        out.flush();
        return report.isComplete() ? 0 : EXIT_INCOMPLETE;
    }
}
