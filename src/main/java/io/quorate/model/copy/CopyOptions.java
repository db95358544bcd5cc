package io.quorate.model.copy;

import io.quorate.model.InstanceKey;
import java.util.Optional;

/**
 * The choices for a copy or a rewind.
 *
 * @param mayErase whether the server may hold data, which is then deleted
 * @param isExportOptional whether to continue if the server's errant transactions cannot be exported
 * @param maxBandwidth the limit of the copy in MiB per second; 0 keeps the server's own setting
 * @param donor empty if Quorate chooses the donor
 * @param isAutomatic whether the cluster's policy, and not an operator, asked for the copy
 * @param replacesRewind whether the policy asked for a rewind, whose proof the copy then needs
 */
public record CopyOptions(
        boolean mayErase,
        boolean isExportOptional,
        int maxBandwidth,
        Optional<InstanceKey> donor,
        boolean isAutomatic,
        boolean replacesRewind) {

    /** The largest value of {@code clone_max_data_bandwidth}. */
    private static final int MAX_BANDWIDTH = 1_048_576;

    public CopyOptions {
        if (maxBandwidth < 0 || maxBandwidth > MAX_BANDWIDTH) {
            throw new IllegalArgumentException(
                    "the bandwidth must be from 0 to " + MAX_BANDWIDTH + " MiB/s, but is " + maxBandwidth);
        }
    }

    public CopyOptions(
            boolean mayErase,
            boolean isExportOptional,
            int maxBandwidth,
            Optional<InstanceKey> donor,
            boolean isAutomatic) {
        this(mayErase, isExportOptional, maxBandwidth, donor, isAutomatic, /* replacesRewind= */ false);
    }

    /** The options of the copy with which {@code onReturn=rewind} follows a refused rewind. */
    public static CopyOptions insteadOfRewind(int maxBandwidth) {
        return new CopyOptions(
                /* mayErase= */ true,
                /* isExportOptional= */ false,
                Math.min(maxBandwidth, MAX_BANDWIDTH),
                Optional.empty(),
                /* isAutomatic= */ true,
                /* replacesRewind= */ true);
    }

    /** The options of a copy that the cluster's policy asks for. */
    public static CopyOptions automatic(int maxBandwidth) {
        return new CopyOptions(
                /* mayErase= */ true,
                /* isExportOptional= */ false,
                Math.min(maxBandwidth, MAX_BANDWIDTH),
                Optional.empty(),
                /* isAutomatic= */ true);
    }

    /** A suffix for the operation's description, from which the plan ID and the audit record are derived. */
    public String describe() {
        return donor.map(key -> ", copying " + key).orElse("")
                + (mayErase ? ", erasing ALL ITS DATA" : "")
                + (isExportOptional ? ", even if its errant transactions cannot be exported" : "")
                + (maxBandwidth > 0 ? ", at up to " + maxBandwidth + " MiB/s" : "");
    }
}
