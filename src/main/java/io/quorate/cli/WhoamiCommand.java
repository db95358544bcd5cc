package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.output.TerminalText;
import io.quorate.client.QuorateClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The {@code whoami} command. It prints the user's name, and then one line for each role. */
record WhoamiCommand(OutputMode mode) {

    CommandResult run(QuorateClient client) {
        JsonNode session =
                QuorateClient.await(client.readFromAnyNode("v2/session")).value();
        if (session.at("/signIn/isRequired").asBoolean()
                && session.path("user").asText("").isEmpty()) {
            throw new CommandFailedException("Not signed in: the credentials are missing, wrong or expired.\n"
                    + ConnectionOptions.CREDENTIALS_HINT);
        }
        return CommandResult.success(
                mode == OutputMode.JSON
                        ? CommandResult.jsonLines(session)
                        : lines(TerminalText.escapeJson(session, Set.of())));
    }

    private static List<String> lines(JsonNode session) {
        List<String> lines = new ArrayList<>();
        String user = session.path("user").asText("");
        lines.add(user.isEmpty() ? "(no user name)" : user);
        for (JsonNode grant : session.path("grants")) {
            lines.add(grant.path("role").asText() + " for " + clustersText(grant.path("clusters")));
        }
        if (session.path("grants").isEmpty()) {
            lines.add(session.path("mayWrite").asBoolean() ? "read and write access" : "read-only access");
        }
        return lines;
    }

    /** Names the clusters to which a role applies. The API sends {@code null} if the role is not limited. */
    static String clustersText(JsonNode aliases) {
        return aliases.isArray()
                ? aliases.valueStream().map(JsonNode::asText).collect(Collectors.joining(", "))
                : "all clusters";
    }
}
