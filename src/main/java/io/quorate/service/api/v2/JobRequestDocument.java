package io.quorate.service.api.v2;

import java.util.List;
import java.util.Map;
import java.util.Optional;

@ApiDoc("A request to start a job.")
public record JobRequestDocument(
        @ApiDoc("One of takeover, rolling-restart, evacuate, drill and rejoin-all.")
        String kind,

        @ApiDoc("Each entry is a cluster's alias, name or server, an alias pattern such as shop-*, or alias~=REGEX."
                + " Only an evacuation may omit both this field and 'tag'; it then considers all clusters.")
        Optional<List<String>> clusters,

        @ApiDoc("Only the clusters in which a server has these tags: name, name=value or ~name, separated by commas.")
        Optional<String> tag,

        @ApiDoc(
                "For takeover and drill: target. For rejoin-all: discardErrant. For rolling-restart: version, target, back, warmUpSeconds and"
                        + " timeoutSeconds. For evacuate: host, dataCenter, or back with the ID of an earlier evacuation.")
        Optional<Map<String, String>> parameters,

        @ApiDoc("The start time with its zone, such as '2030-03-01 03:00 Europe/Berlin' or '2030-03-01T02:00Z'."
                + " The job starts at once if omitted.")
        Optional<String> at,

        @ApiDoc("How long after 'at' the job may still start; 300 if omitted.")
        Optional<Integer> windowSeconds,

        @ApiDoc("The number of clusters on which the job works at a time; 1 if omitted.")
        Optional<Integer> concurrency,

        @ApiDoc("Leave out the clusters that have obstacles, instead of refusing the job.")
        Optional<Boolean> skipBlocked,

        @ApiDoc("A note that is shown with the job.") Optional<String> reason,

        @ApiDoc("The plan ID from a dry run; the request is refused if the plan has changed.")
        Optional<String> planId) {}
