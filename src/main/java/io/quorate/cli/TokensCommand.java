package io.quorate.cli;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.Tables.Column;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.TerminalText;
import io.quorate.cli.output.TimeText;
import io.quorate.client.ApiToken;
import io.quorate.client.QuorateClient;
import io.quorate.client.Tokens;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The commands {@code tokens create}, {@code tokens list} and {@code tokens revoke}. */
record TokensCommand(CommandArguments arguments, OutputMode mode, Style style, PrintStream err) {

    private static final List<Column> COLUMNS = List.of(
            Column.of("ID", "id"),
            Column.of("NAME", "name"),
            Column.of("OWNER", "owner"),
            Column.of("ROLE", "role"),
            Column.of("CLUSTERS", token -> WhoamiCommand.clustersText(token.path("clusters"))),
            Column.time("EXPIRES (UTC)", "expiresAt"));

    CommandResult run(Tokens tokens) {
        List<String> words = arguments.remainingArguments();
        return CommandResult.success(
                switch (Subcommands.select("tokens", words)) {
                    case "create" -> create(tokens, words.get(1));
                    case "revoke" -> revoke(tokens, words.get(1));
                    default -> list(tokens);
                });
    }

    /** Standard output gets only the secret, so that it can be redirected to a file for {@code --token-file}. */
    private List<String> create(Tokens tokens, String name) {
        String role = arguments.get(Option.ROLE).orElse("viewer");
        ApiToken.Created created = QuorateClient.await(
                arguments.has(Option.CLUSTERS)
                        ? tokens.create(name, role, lifetime(), clusters())
                        : tokens.create(name, role, lifetime()));
        ApiToken token = created.token();
        if (mode == OutputMode.JSON) {
            ObjectNode document = token.document().deepCopy();
            return CommandResult.jsonLines(document.put("token", created.secret()));
        }
        err.println(TerminalText.escapeSingleLine("Created token " + token.id() + " with the role " + token.role()
                + token.expiresAt()
                        .map(time -> ", valid until " + TimeText.utc(time) + " UTC")
                        .orElse("")
                + ". The secret is shown only once."));
        return List.of(TerminalText.escapeSingleLine(created.secret()));
    }

    private Duration lifetime() {
        String text = arguments.get(Option.EXPIRES).orElse("30d");
        return TimeArguments.length(text)
                .orElseThrow(() -> new UsageError("--expires " + text + ": expected a length such as 12h or 90d"));
    }

    /** An empty list is an error, because an unset shell variable must not produce a token for all clusters. */
    private List<String> clusters() {
        List<String> aliases = Stream.of(
                        arguments.get(Option.CLUSTERS).orElse("").split(",", -1))
                .map(String::strip)
                .toList();
        if (aliases.contains("")) {
            throw new UsageError("--clusters: expected cluster aliases, separated by commas");
        }
        return aliases;
    }

    private List<String> list(Tokens tokens) {
        return Tables.list(
                QuorateClient.await(tokens.all()).stream()
                        .map(ApiToken::document)
                        .toList(),
                COLUMNS,
                mode,
                style);
    }

    /** The ID is looked up first. If a user gave the secret instead, it reaches neither a URL nor an error message. */
    private List<String> revoke(Tokens tokens, String id) {
        if (QuorateClient.await(tokens.all()).stream()
                .noneMatch(token -> token.id().equals(id))) {
            throw new CommandFailedException("You have no token with that ID; tokens list shows the IDs");
        }
        QuorateClient.await(tokens.revoke(id));
        return mode == OutputMode.JSON
                ? CommandResult.jsonLines(JsonNodeFactory.instance.objectNode().put("revoked", id))
                : List.of("Revoked token " + TerminalText.escapeSingleLine(id));
    }
}
