package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/** Prints errant transactions as a script for the {@code mysql} client. */
final class TransactionText {

    private TransactionText() {}

    static List<String> lines(JsonNode page) {
        List<String> lines = new ArrayList<>();
        for (JsonNode transaction : page.path("items")) {
            lines.add("-- " + transaction.path("gtid").asText() + ", committed at "
                    + transaction.path("committedAt").asText() + ", "
                    + transaction.path("file").asText() + ":"
                    + transaction.path("position").asLong());
            // "trouble" is the reason why the transaction could not be exported.
            if (!transaction.path("trouble").isNull()) {
                lines.add("-- NOT EXPORTED: " + transaction.path("trouble").asText() + "; mysqlbinlog can show it");
            }
            transaction.path("statements").forEach(statement -> lines.add(statement.asText() + ";"));
            lines.add("");
        }
        return lines;
    }
}
