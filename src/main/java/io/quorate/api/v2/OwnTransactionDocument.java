package io.quorate.api.v2;

import io.quorate.model.TransactionScript;
import io.quorate.model.WallTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

@ApiDoc("An errant transaction, as statements to replay on another server.")
public record OwnTransactionDocument(
        @ApiDoc("The GTID.") String gtid,
        Instant committedAt,
        String file,
        long position,

        @ApiDoc("In order, without semicolons. Row changes are BINLOG statements with an explanatory comment.")
        List<String> statements,

        @ApiDoc("Why the transaction cannot be converted to statements; null if it was converted.")
        Optional<String> trouble) {

    public static OwnTransactionDocument of(TransactionScript script) {
        return new OwnTransactionDocument(
                script.gtid().toString(),
                // The binary log has wall-clock times. Documents hold instants of the node's own clock, which are
                // converted back to wall-clock time when the JSON is written.
                WallTime.toNodeTime(script.at()),
                script.place().file(),
                script.place().position(),
                script.statements(),
                script.trouble());
    }
}
