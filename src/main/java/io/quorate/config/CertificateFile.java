package io.quorate.config;

import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.AlertKeys;
import io.quorate.config.keys.ProxyKeys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A file with certificates that a node presents or trusts.
 *
 * @param privateKey present if the node presents the certificate
 */
public record CertificateFile(Path path, Optional<Path> privateKey) {

    private static final String PROXY_CA_FIELD = "caFile";

    /** The files of the features that the configuration turns on, each once. */
    public static List<CertificateFile> inUse(Configuration config) {
        List<CertificateFile> files = new ArrayList<>(TlsFileChecks.filesOfKeys(config));
        config.get(AlertKeys.ALERT_RECEIVERS)
                .values()
                .forEach(receiver -> receiver.caFile().map(Path::of).ifPresent(file -> files.add(ofCas(file))));
        config.get(ProxyKeys.PROXIES)
                .values()
                .forEach(proxy -> proxy.option(PROXY_CA_FIELD).map(Path::of).ifPresent(file -> files.add(ofCas(file))));
        Stream.concat(
                        Stream.of(HookPoint.values()).map(config::hooks),
                        config.hookSets().values().stream().flatMap(set -> set.values().stream()))
                .flatMap(Collection::stream)
                .forEach(hook -> {
                    if (hook instanceof HookDefinition.Webhook webhook) {
                        webhook.caFile().ifPresent(file -> files.add(ofCas(file)));
                    }
                });
        return files.stream().distinct().toList();
    }

    private static CertificateFile ofCas(Path file) {
        return new CertificateFile(file, Optional.empty());
    }
}
