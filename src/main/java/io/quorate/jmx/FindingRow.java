package io.quorate.jmx;

import io.quorate.model.WallTime;
import io.quorate.model.findings.Finding;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One finding, as the MXBeans show it. {@code cluster} is null for a finding of the service. */
public record FindingRow(
        String id,
        String code,
        String severity,
        @Nullable String cluster,
        @Nullable String server,
        String message,
        String since,
        boolean silenced,
        String action,
        @Nullable String command) {

    static List<FindingRow> listOf(List<Finding> findings) {
        return findings.stream()
                .map(finding -> new FindingRow(
                        finding.id(),
                        finding.code(),
                        finding.severity().apiName(),
                        finding.cluster().orElse(null),
                        finding.server().map(Object::toString).orElse(null),
                        finding.message(),
                        WallTime.text(finding.since()),
                        finding.isSilenced(),
                        finding.action().description(),
                        finding.action().command().orElse(null)))
                .toList();
    }
}
