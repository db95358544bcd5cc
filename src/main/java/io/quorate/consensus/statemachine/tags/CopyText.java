package io.quorate.consensus.statemachine.tags;

import io.quorate.model.ChannelSetup;
import io.quorate.model.InstanceKey;
import io.quorate.model.copy.CopyOptions;
import io.quorate.model.copy.CopySource;
import io.quorate.model.copy.ErasePermit;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.copy.PendingCopy.Baseline;
import io.quorate.model.copy.PendingCopy.Phase;
import io.quorate.model.copy.PendingCopy.Request;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.rewind.RewindTarget;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A {@link PendingCopy} in the form {@code name:value;name:value}, without the fields that are empty or false. */
final class CopyText {

    private static final String OPTION_PREFIX = "option.";
    private static final String FILTER_PREFIX = "filter.";

    private CopyText() {}

    static String format(PendingCopy copy) {
        Request request = copy.request();
        CopyOptions options = request.options();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("phase", copy.phase().storedName());
        fields.put("percent", copy.percent());
        fields.put("donor", copy.donor().toUriAuthority());
        fields.put("below", request.below().toUriAuthority());
        fields.put("started", request.startedAt());
        fields.put("export", copy.export());
        fields.put("error", copy.error());
        fields.put("id", request.id());
        fields.put("attempt", copy.attempt());
        fields.put(
                "baseline",
                copy.baseline().previousClone() + copy.baseline().gtids().toLine());
        fields.put("followsPrimary", request.followsPrimary());
        fields.put("erase", options.mayErase());
        fields.put("discardErrant", options.isExportOptional());
        fields.put("bandwidth", options.maxBandwidth());
        fields.put("namedDonor", options.donor().isPresent());
        fields.put("automatic", options.isAutomatic());
        if (options.replacesRewind()) {
            fields.put("replacesRewind", true);
        }
        request.permit().ifPresent(permit -> {
            fields.put("serverId", permit.serverId());
            fields.put("serverUuid", permit.serverUuid());
            fields.put("gtids", permit.gtids());
        });
        request.source().ifPresent(source -> {
            fields.put("sourceId", source.serverId());
            fields.put("sourceUuid", source.serverUuid());
            fields.put("sourceStarted", source.startedAt());
        });
        fields.put("principal", request.principal());
        request.rewind().ifPresent(target -> {
            fields.put("resetFile", target.resetFileNumber());
            if (target.keylessBalance() != 0) {
                fields.put("keylessBalance", target.keylessBalance());
            }
        });
        request.ownChannel().ifPresent(channel -> {
            fields.put("hadChannel", true);
            fields.put("channel", channel.name());
            channel.options().forEach((name, value) -> fields.put(OPTION_PREFIX + name, value));
            channel.filters().forEach((name, value) -> fields.put(FILTER_PREFIX + name, value));
        });
        return fields.entrySet().stream()
                .filter(field ->
                        !field.getValue().equals("") && !field.getValue().equals(false))
                .map(field -> field.getKey() + ":"
                        + field.getValue().toString().replace("%", "%25").replace(";", "%3B"))
                .collect(Collectors.joining(";"));
    }

    /** A copy of which nothing is known. It has no permit, so it is never resumed. */
    static PendingCopy failed(InstanceKey server, String error) {
        CopyOptions options = new CopyOptions(
                /* mayErase= */ false, /* isExportOptional= */ false, 0, Optional.empty(), /* isAutomatic= */ false);
        Request request = new Request(
                "",
                Instant.EPOCH,
                server,
                /* followsPrimary= */ false,
                options,
                Optional.empty(),
                Optional.empty(),
                "",
                Optional.empty(),
                Optional.empty());
        return new PendingCopy(request, server, 1, Baseline.afterClone(""), "", Phase.FAILED, 0, error);
    }

    static PendingCopy read(String text) {
        Map<String, String> fields = new HashMap<>();
        for (String field : text.split(";", -1)) {
            String[] parts = field.split(":", 2);
            if (parts.length == 2) {
                fields.put(parts[0], parts[1].replace("%3B", ";").replace("%25", "%"));
            }
        }
        String baseline = fields.getOrDefault("baseline", "");
        InstanceKey donor = TagText.server(fields.getOrDefault("donor", ""));
        CopyOptions options = new CopyOptions(
                Boolean.parseBoolean(fields.get("erase")),
                Boolean.parseBoolean(fields.get("discardErrant")),
                Integer.parseInt(fields.getOrDefault("bandwidth", "")),
                Optional.of(donor).filter(key -> Boolean.parseBoolean(fields.get("namedDonor"))),
                Boolean.parseBoolean(fields.get("automatic")),
                Boolean.parseBoolean(fields.get("replacesRewind")));
        return new PendingCopy(
                new Request(
                        fields.getOrDefault("id", ""),
                        Instant.parse(fields.getOrDefault("started", "")),
                        TagText.server(fields.getOrDefault("below", "")),
                        Boolean.parseBoolean(fields.get("followsPrimary")),
                        options,
                        Optional.ofNullable(fields.get("serverId"))
                                .map(serverId -> new ErasePermit(
                                        Long.parseLong(serverId),
                                        fields.getOrDefault("serverUuid", ""),
                                        fields.getOrDefault("gtids", ""))),
                        Optional.ofNullable(fields.get("sourceId"))
                                .map(id -> new CopySource(
                                        Long.parseLong(id),
                                        fields.getOrDefault("sourceUuid", ""),
                                        Instant.parse(fields.getOrDefault("sourceStarted", "")))),
                        fields.getOrDefault("principal", ""),
                        Optional.of(new ChannelSetup(
                                        fields.getOrDefault("channel", ""),
                                        withPrefix(fields, OPTION_PREFIX),
                                        withPrefix(fields, FILTER_PREFIX),
                                        List.of()))
                                .filter(channel -> Boolean.parseBoolean(fields.get("hadChannel"))),
                        Optional.ofNullable(fields.get("resetFile"))
                                .map(number -> new RewindTarget(
                                        GtidSet.parse(baseline),
                                        Long.parseLong(number),
                                        Long.parseLong(fields.getOrDefault("keylessBalance", "0"))))),
                donor,
                Integer.parseInt(fields.getOrDefault("attempt", "")),
                GtidSet.tryParse(baseline).map(Baseline::of).orElseGet(() -> Baseline.afterClone(baseline)),
                fields.getOrDefault("export", ""),
                TagText.constant(Phase.class, fields.getOrDefault("phase", "")),
                Integer.parseInt(fields.getOrDefault("percent", "")),
                fields.getOrDefault("error", ""));
    }

    private static SortedMap<String, String> withPrefix(Map<String, String> fields, String prefix) {
        SortedMap<String, String> found = new TreeMap<>();
        fields.forEach((name, value) -> {
            if (name.startsWith(prefix) && !value.isEmpty()) {
                found.put(name.substring(prefix.length()), value);
            }
        });
        return found;
    }
}
