package io.quorate.service.api.v2;

import io.quorate.model.RecoveryCost;
import io.quorate.service.api.v2.RecoveryDocument.LossDocument;
import java.util.Optional;

@ApiDoc("Whether a recovery has given up commits that clients saw succeed. Later evidence corrects it.")
public record CostDocument(
        RecoveryCost.Verdict verdict,

        @ApiDoc("The evidence for the verdict. Later versions may add reasons.")
        RecoveryCost.Reason reason,

        @ApiDoc("The verdict and its reason, for display.") String summary,

        @ApiDoc("What the successor is known to lack; null if nothing is known. Never null if the verdict is lost.")
        Optional<LossDocument> transactions) {

    static CostDocument of(RecoveryCost cost) {
        return new CostDocument(
                cost.verdict(),
                cost.reason(),
                cost.describe(),
                cost.transactions().map(LossDocument::of));
    }
}
