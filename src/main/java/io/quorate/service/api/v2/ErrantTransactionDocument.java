package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.model.TransactionScript;
import io.quorate.model.WallTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

@ApiDoc("An errant transaction, as statements to replay on another server.")
public record ErrantTransactionDocument(
        @ApiDoc("The GTID.") String gtid,
        Instant committedAt,
        String file,
        long position,

        @ApiDoc(
                "The SQL statements in order, without semicolons. Row changes are BINLOG statements with an explanatory comment.")
        List<String> statements,

        @JsonProperty("trouble")
        @ApiDoc("Why the transaction cannot be converted to statements; null if it was converted.")
        Optional<String> conversionError) {

    public static ErrantTransactionDocument of(TransactionScript script) {
        return new ErrantTransactionDocument(
                script.gtid().toLine(),
                // The binary log has wall-clock times. Documents hold instants of the node's own clock, which are
                // converted back to wall-clock time when the JSON is written.
                WallTime.toNodeTime(script.committedAt()),
                script.coordinates().file(),
                script.coordinates().position(),
                script.statements(),
                script.conversionError());
    }
}
