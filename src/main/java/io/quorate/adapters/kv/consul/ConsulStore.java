package io.quorate.adapters.kv.consul;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.adapters.kv.HttpStoreClient;
import io.quorate.adapters.kv.KeyValueStore;
import io.quorate.adapters.kv.Publication;
import io.quorate.adapters.kv.StoreException;
import io.quorate.adapters.kv.WriteOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Publishes to Consul through its HTTP API. A publication is one transaction that starts with a check-and-set of the
 * stamp, a key that holds the revision of the last publication. Each data center has its own stamp, and
 * {@link #catalog} lists the data centers as separate destinations.
 */
public final class ConsulStore implements KeyValueStore {

    private final ConsulSettings settings;
    private final HttpStoreClient http;
    /** Empty for the agent's own data center. */
    private final Optional<String> dataCenter;

    public ConsulStore(ConsulSettings settings) {
        this(settings, new HttpStoreClient(settings.tls()), Optional.empty());
    }

    private ConsulStore(ConsulSettings settings, HttpStoreClient http, Optional<String> dataCenter) {
        this.settings = settings;
        this.http = http;
        this.dataCenter = dataCenter;
    }

    @Override
    public String name() {
        return dataCenter.map(name -> "Consul " + name).orElse("Consul");
    }

    @Override
    public WriteOutcome write(Publication publication) throws StoreException {
        return new ConsulDataCenter(settings, http, dataCenter).write(publication);
    }

    @Override
    public Optional<Catalog> catalog() {
        if (!settings.isCrossDataCenter() || dataCenter.isPresent()) {
            return Optional.empty();
        }
        return Optional.of(() -> dataCenters().stream()
                .<KeyValueStore>map(name -> new ConsulStore(settings, http, Optional.of(name)))
                .toList());
    }

    private List<String> dataCenters() throws StoreException {
        HttpStoreClient.Response response = http.send(
                "GET",
                settings.agent().resolve("/v1/catalog/datacenters"),
                ConsulDataCenter.headers(settings),
                Optional.empty());
        if (!response.isOk() || !response.body().isArray()) {
            throw new StoreException("cannot list the Consul data centers: " + response.excerpt());
        }
        List<String> names = new ArrayList<>();
        for (JsonNode name : response.body()) {
            names.add(name.asText());
        }
        return names;
    }

    @Override
    public void close() {
        // There is nothing to close: idle HTTP connections time out.
    }
}
