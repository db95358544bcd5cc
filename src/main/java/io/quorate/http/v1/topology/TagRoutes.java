package io.quorate.http.v1.topology;

import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.model.InstanceKey;
import io.quorate.service.TagSelector;
import io.quorate.service.Tags;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.KeyJson;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Tags on servers. */
public record TagRoutes(PathLookup lookup, Tags tags) {

    public void addTo(EndpointTable table) {
        table.readAsync("tags/:host/:port", this::list);
        table.readAsync("tag-value/:host/:port", r -> value(r, tagFromQuery(r)));
        table.readAsync("tag-value/:host/:port/:tagName", r -> value(r, TagSelector.parse(r.path("tagName"))));
        table.change("tag/:host/:port", r -> put(r, tagFromQuery(r)));
        table.change("tag/:host/:port/:tagName/:tagValue", r -> put(r, tagFromPath(r)));
        table.change("untag/:host/:port", r -> remove(r, tagFromQuery(r)));
        table.change("untag/:host/:port/:tagName", r -> remove(r, TagSelector.parse(r.path("tagName"))));
        table.change("untag-all", r -> removeEverywhere(r, tagFromQuery(r)));
        table.change("untag-all/:tagName/:tagValue", r -> removeEverywhere(r, tagFromPath(r)));
        table.read("tagged", this::listTaggedInstances);
    }

    private static TagSelector tagFromQuery(ApiRequest request) {
        return TagSelector.parse(request.query("tag"));
    }

    private static TagSelector tagFromPath(ApiRequest request) {
        return new TagSelector(
                request.path("tagName").strip(),
                request.path("tagValue").strip(),
                /* hasValue= */ true,
                /* isNegated= */ false);
    }

    private CompletionStage<ApiResponse> list(ApiRequest request) {
        return lookup.key(request)
                .thenApply(key -> ApiResponse.withoutEnvelope(Json.strings(tags.of(key).entrySet().stream()
                        .map(tag -> tag.getKey() + "=" + tag.getValue())
                        .toList())));
    }

    private CompletionStage<ApiResponse> value(ApiRequest request, TagSelector tag) {
        return lookup.key(request).thenApply(key -> {
            String value = tags.of(key).get(tag.name());
            if (value == null) {
                throw new BadRequest("tag " + tag.name() + " not found for " + key);
            }
            return ApiResponse.withoutEnvelope(Json.string(value));
        });
    }

    private CompletionStage<ApiResponse> put(ApiRequest request, TagSelector tag) {
        return lookup.applyChange(
                request, key -> tags.put(request, key, tag.name(), tag.value()), key -> key + " tagged with " + tag);
    }

    private CompletionStage<ApiResponse> remove(ApiRequest request, TagSelector tag) {
        return lookup.key(request)
                .thenCompose(
                        key -> untag(request, tag, key::equals, lookup.fleet().warningsIfUnknown(key)));
    }

    private CompletionStage<ApiResponse> removeEverywhere(ApiRequest request, TagSelector tag) {
        if (!tag.isNegated() && !tag.hasValue()) {
            throw new BadRequest(
                    "Untag: either indicate an instance or a tag value; untag-all needs a tag with its value, as name=value; got '"
                            + tag + "'");
        }
        return untag(request, tag, _ -> true, List.of());
    }

    private ApiResponse listTaggedInstances(ApiRequest request) {
        List<TagSelector> selectors = Arrays.stream(request.query("tag").split(",", -1))
                .map(TagSelector::parse)
                .toList();
        return ApiResponse.withoutEnvelope(Json.array(tags.matching(selectors), KeyJson::write));
    }

    private CompletionStage<ApiResponse> untag(
            ApiRequest request, TagSelector tag, Predicate<InstanceKey> scope, List<String> warnings) {
        return tags.removeMatching(request, tag, scope)
                .thenApply(keys -> ApiResponse.ok(
                        tag + " removed from " + keys.size() + " instances",
                        warnings,
                        Json.array(keys, KeyJson::write)));
    }
}
