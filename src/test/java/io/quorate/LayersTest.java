package io.quorate;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.WritePermit;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.control.act.gate.WriteGate;
import io.quorate.model.Annotations;
import io.quorate.model.RecordEntry;
import io.quorate.service.api.WriteOutage;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The import rules of docs/internals/architecture.md. */
class LayersTest {

    /** The top-level packages, highest first. A package imports only from the rows below its own. */
    private static final List<Set<String>> ROWS = List.of(
            Set.of("demo"),
            Set.of("app"),
            Set.of("http", "jmx", "setup"),
            Set.of("health"),
            Set.of("service"),
            Set.of("control"),
            Set.of("consensus"),
            Set.of("adapters"),
            Set.of("config"),
            Set.of("model"),
            Set.of("cli", "jdbc"),
            Set.of("client", "base"));

    /** Shared base packages. All other layers except client, cli, jdbc and raft.core may import them. */
    private static final Set<String> COMMON_PACKAGES =
            Set.of("model", "base.concurrent", "base.dns", "base.tls", "config.keys", "config.hooks");

    /** Layers that wire the application together. They may import any layer. */
    private static final Set<String> WIRING_LAYERS = Set.of("app", "demo");

    /** Maps each layer to the layers it may import. A package belongs to the layer with the longest matching name. */
    private static final Map<String, Set<String>> ALLOWED_IMPORTS = """
            base.text:
            base.regex:
            base.concurrent:
            base.dns:
            base.tls:
            adapters.connector:
            adapters.kv:
            config.keys: model
            config.hooks: model
            adapters.hooks: config
            adapters.mysql: adapters.connector
            consensus.journal: adapters.connector
            control.diagnose.analysis:
            control.act.operations.plan:
            control.act.gate.erase: control.act.operations.plan
            control.act.recovery.plan: control.diagnose.analysis control.act.operations.plan
            consensus.raft.core:
            consensus.statemachine:
            control.diagnose.policy: control.diagnose.analysis control.act.operations.plan control.act.recovery.plan \
                consensus.statemachine
            consensus.log: consensus.statemachine consensus.raft.core consensus.raft.actor consensus.journal
            consensus.raft.actor: consensus.raft.core consensus.journal
            control.observe.probing: adapters.mysql
            consensus.audit: consensus.statemachine consensus.log
            control.act.gate: control.act.operations.plan adapters.mysql consensus.statemachine
            control.act.operations: control.act.operations.plan adapters.mysql consensus.statemachine consensus.log \
                consensus.audit control.act.gate control.act.gate.erase
            control.act.recovery.run: control.act.gate control.diagnose.analysis control.act.operations.plan \
                control.act.recovery.plan control.diagnose.policy consensus.statemachine adapters.hooks adapters.kv \
                adapters.mysql control.act.operations consensus.log consensus.audit
            control.observe.readmodel: control.diagnose.analysis consensus.statemachine consensus.log
            control.act.reconcile.plan: control.diagnose.analysis control.act.operations.plan \
                control.act.recovery.plan control.diagnose.policy consensus.statemachine
            control.act.reconcile: control.act.gate control.act.reconcile.plan control.diagnose.analysis control.act.operations.plan \
                control.act.recovery.plan control.diagnose.policy consensus.statemachine adapters.mysql \
                control.act.operations control.act.recovery.run control.observe.readmodel consensus.log \
                consensus.audit
            control.diagnose.supervision: config control.diagnose.analysis control.act.operations.plan \
                control.act.recovery.plan control.diagnose.policy consensus.statemachine adapters.mysql \
                adapters.hooks control.observe.probing control.act.recovery.run control.act.operations \
                control.observe.readmodel consensus.audit consensus.log control.act.reconcile \
                control.act.reconcile.plan
            control.route.proxy: config adapters.connector consensus.statemachine
            control.route.proxy.control: control.route.proxy control.route.publishing control.observe.readmodel \
                consensus.log consensus.statemachine control.act.recovery.run control.diagnose.policy \
                consensus.audit adapters.mysql control.act.operations
            control.act.jobs.plan: control.diagnose.analysis control.act.operations.plan control.act.recovery.plan \
                control.act.reconcile.plan control.diagnose.policy consensus.statemachine
            control.act.jobs: control.act.jobs.plan control.diagnose.analysis control.act.operations.plan \
                control.act.recovery.plan control.act.reconcile.plan control.diagnose.policy consensus.statemachine \
                adapters.hooks adapters.mysql control.act.operations control.act.recovery.run \
                control.observe.readmodel consensus.log consensus.audit control.route.proxy
            control.observe.discovery: consensus.statemachine consensus.log control.observe.readmodel \
                control.diagnose.supervision
            control.route.publishing: consensus.statemachine control.observe.readmodel
            control.route.publishing.external: control.route.publishing config adapters.hooks adapters.kv \
                consensus.log control.observe.readmodel control.act.recovery.run consensus.statemachine
            service.api: control.act.jobs.plan control.diagnose.analysis control.act.operations.plan \
                control.act.recovery.plan control.diagnose.policy consensus.statemachine control.observe.readmodel \
                consensus.log
            service: config control.diagnose.analysis control.act.operations.plan control.act.recovery.plan \
                control.diagnose.policy consensus.statemachine control.act.operations service.api \
                control.observe.readmodel consensus.log consensus.audit control.route.publishing \
                control.act.jobs.plan control.route.proxy
            service.local: service config control.diagnose.analysis control.act.operations.plan \
                control.act.operations control.act.recovery.plan control.act.recovery.run \
                control.diagnose.supervision control.observe.readmodel consensus.log consensus.statemachine \
                control.route.publishing control.act.jobs control.route.proxy
            health.readiness: control.act.jobs.plan consensus.audit service config service.api \
                control.diagnose.analysis control.act.operations.plan control.act.operations \
                control.act.recovery.plan control.diagnose.policy control.diagnose.supervision \
                control.observe.readmodel consensus.log consensus.statemachine
            health.findings: control.act.jobs.plan control.route.proxy service control.diagnose.analysis \
                control.act.operations.plan control.act.recovery.plan consensus.statemachine \
                control.observe.readmodel consensus.log
            health.timeline: service service.api consensus.statemachine control.observe.readmodel
            http: config health.timeline service control.diagnose.policy control.diagnose.analysis \
                consensus.statemachine control.act.operations.plan control.act.operations service.api \
                control.observe.readmodel consensus.log consensus.audit control.route.publishing \
                control.act.jobs.plan control.route.proxy
            health.metrics: control.route.proxy service control.diagnose.analysis control.act.recovery.plan \
                consensus.statemachine service.api control.observe.readmodel consensus.log
            jmx: health.metrics service control.diagnose.analysis control.act.recovery.plan consensus.statemachine \
                service.api control.observe.readmodel consensus.log
            health.alerts.plan: consensus.statemachine
            health.alerts: health.alerts.plan service consensus.statemachine consensus.log
            setup: config service service.api client
            setup.prepare: setup adapters.mysql control.act.operations.plan control.act.gate.erase
            demo.sandbox: setup
            cli: client
            jdbc: client
            """.lines()
            .map(line -> List.of(line.split("[: ]+")))
            .collect(Collectors.toMap(words -> words.get(0), Set::copyOf));

    private static final List<String> PURE_LAYERS = List.of(
            "model",
            "base.regex",
            "control.diagnose.analysis",
            "control.act.operations.plan",
            "control.act.gate.erase",
            "control.act.recovery.plan",
            "control.act.reconcile.plan",
            "health.alerts.plan",
            "control.act.jobs.plan",
            "consensus.raft.core",
            "consensus.statemachine",
            "control.diagnose.policy");

    private static JavaClasses classes;

    @BeforeAll
    static void readClasses() {
        classes = ArchConfiguration.withThreadLocalScope(configuration -> {
            // The rules need only the names of library classes, so their class files are not read.
            configuration.setResolveMissingDependenciesFromClassPath(false);
            return new ClassFileImporter()
                    .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                    .importPackages("io.quorate");
        });
        assertThat(classes).isNotEmpty();
    }

    /** Tags are text for people and for older nodes. Decisions read the typed record. */
    @Test
    void noDecisionReadsOrWritesATag() {
        Set<String> tagAccessors = Set.of("storedTags", "tagTexts", "tagsOf", "forOlderNodes");
        assertThat(classes.stream()
                        .filter(type -> Set.of("model", "control", "health").contains(topLevelPackage(type)))
                        .filter(type -> !type.isEquivalentTo(Annotations.class))
                        .flatMap(type -> type.getAccessesFromSelf().stream()))
                .isNotEmpty()
                .noneMatch(access -> tagAccessors.contains(access.getName())
                        || access.getTargetOwner().getPackageName().equals(ReservedTags.class.getPackageName())
                        || access.getTargetOwner().isEquivalentTo(MetadataChange.PutTag.class)
                        || access.getTargetOwner().isEquivalentTo(MetadataChange.DeleteTag.class));
    }

    /** Reasons, messages and evidence are for people, and an operator chooses some of them. Decisions read typed fields. */
    @Test
    void noDecisionInspectsText() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String layer : List.of("model", "control", "health")) {
            try (Stream<Path> files = Files.walk(Path.of("src/main/java/io/quorate", layer))) {
                files.filter(file -> file.toString().endsWith(".java"))
                        .filter(file -> !file.getParent().endsWith("health/timeline"))
                        .forEach(sources::add);
            }
        }

        assertThat(TextInspections.in(sources))
                .containsExactlyInAnyOrder(
                        // A database server has written this message.
                        "ReplicationError.java: CONNECT_TIMEOUT.matcher(message)",
                        "ReplicationError.java: RETRY_TIME.matcher(message)",
                        // These only shorten a message.
                        "RelocationAttempts.java: sentence.indexOf(prefix)",
                        "ExpiryFindings.java: message.split(\"; \", -1)");
    }

    /** The timeline and the length of an outage are read from the messages of the history, so they are only for display. */
    @Test
    void noDecisionUsesWhatIsReadFromTheHistorysMessages() {
        Predicate<JavaClass> readsMessages = type ->
                type.getPackageName().equals("io.quorate.health.timeline") || type.isEquivalentTo(WriteOutage.class);
        assertThat(classes.stream()
                        .filter(type -> Set.of("model", "consensus", "control", "health")
                                .contains(topLevelPackage(type)))
                        .filter(readsMessages.negate())
                        .flatMap(type -> type.getAccessesFromSelf().stream()))
                .isNotEmpty()
                .noneMatch(access -> readsMessages.test(access.getTargetOwner()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "return lock.reason().endsWith(MARK);",
                "return owner.equals(JOB_OWNER);",
                "return downtime.reason().equals(label);",
                "return PATTERN.matcher(step.message()).find();",
                "var lines = failure.evidence(); return lines.contains(FORCED);",
                "return result.errors().stream().anyMatch(line -> line.startsWith(PREFIX));",
                "return downtime.map(Downtime::reason).filter(LOST::equals).isPresent();",
                "for (var line : failure.evidence()) { return line.split(SPACE).length > 1; }",
                "return switch (failure.commandHint()) { case \"recover\" -> true; default -> false; };",
                "return job.requestId().startsWith(PREFIX);"
            })
    void theUsualWaysToInspectTextAreFound(String body, @TempDir Path folder) throws IOException {
        Path source = Files.writeString(folder.resolve("Rule.java"), "class Rule { boolean holds() { " + body + " } }");

        assertThat(TextInspections.in(List.of(source))).hasSize(1);
    }

    /** The compiler demands a permit from every caller that clears {@code read_only} or {@code super_read_only}. */
    @Test
    void onlyTheWriteGateCanCreateAPermit() {
        for (Class<?> permit : List.of(WritePermit.class, SuperReadOnlyPermit.class)) {
            assertThat(classes.get(permit).getAllSubclasses()).singleElement().satisfies(type -> {
                assertThat(type.reflect().getNestHost()).isEqualTo(WriteGate.class);
                assertThat(type.getModifiers()).contains(JavaModifier.PRIVATE);
            });
        }
    }

    /** An empty text would mean both "allowed" and "could not tell". The listed methods return a name, a value or a description. */
    @Test
    void noOptionalTextStandsForAVerdict() {
        String texts = """
                ApplierSettings.errorSkippingSetting ApplierSettings.relayLogDiscardReason
                AssumptionWarnings.describeStoppedThread BinarySearch.firstSortKey BinlogCoordinates.previousFile
                ClusterFilter.matchingEntry DataErrors.describe EventHandover.warning EventLog.nextFile
                ForcedFailover.rehearsalNote IncompleteData.describeBinlogFilter IncompleteData.describeFilterBetween
                IncompleteData.describeFilteredRows IncompleteData.describeMissingRows
                IncompleteData.describeReplicationFilter IsolationFencing.missingNodeProblem IsolationFencing.problem
                JobPreview.refusal JobRequest.parameter JobStep.argument LogComparison.difference LogFileNames.next
                LogFileNames.previous LogFileNames.withNumberOffset MissingGrants.privilegeNamedIn
                MissingGrants.replicaListPrivilege MoveChecks.sharedIdentity Privileges.missingFor
                PromotionChanges.lastBinlogFile ProxyDefinition.option PseudoGtidPattern.sortKey
                RecoveryKindRule.matchingFilterEntry RecoveryRecord.requestedKindLabel
                RelayLogLossCheck.actionThatDeletesRelayLogs RelocationAttempts.reasonNotMovable
                Result.blockedCommitsError SameServerIdCheck.firstFileToSearch ServerGrant.nameOn
                ServerSettings.settingThatRejectsWrites ServerSettings.value ServerVerdict.detect
                ServerVerdict.detectFilter ServerVerdict.detectInProbe ServerVerdict.when SettingRule.wrongValue
                StartReplica.unreachableSource StepProgress.result SurvivalForecast.remedyForLostReplicas
                TakeoverCommand.planId Verdict.objection
 BlockPeriods.reason ClusterMap.clusterOf ClusterView.id ClusterView.recoveryRefusalReason FleetView.recordedClusterName
 ManagedProxy.cluster PeerResults.identity PublicationRecorder.findRecoveryUid PublicationRecorder.successor WriteFacts.writeProbeObstacle
 """;
        assertThat(classes.stream()
                        .filter(type -> type.getName().matches("io\\.quorate\\.(model|control)\\..*"))
                        .flatMap(type -> type.getMethods().stream())
                        .filter(method ->
                                method.getReturnType().getName().equals("java.util.Optional<java.lang.String>"))
                        // A record's accessor returns data.
                        .filter(method -> !method.getOwner().isRecord()
                                || method.getOwner()
                                        .tryGetField(method.getName())
                                        .isEmpty())
                        .map(method -> method.getOwner().getSimpleName() + "." + method.getName()))
                .as("a rule returns a Verdict; list any other method here")
                .isNotEmpty()
                .isSubsetOf(texts.strip().split("\\s+"));
    }

    @Test
    void everyKindOfEntryHasATag() {
        assertThat(classes.get(RecordEntry.class).getAllSubclasses())
                .map(JavaClass::getName)
                .hasSameElementsAs(ReservedTags.rows().stream()
                        .map(row -> row.type().getName())
                        .toList());
    }

    @Test
    void topLevelPackagesImportOnlyFromLowerRows() {
        assertThat(classes.stream().flatMap(type -> type.getDirectDependenciesFromSelf().stream()))
                .filteredOn(dependency ->
                        dependency.getTargetClass().getPackageName().startsWith("io.quorate."))
                .isNotEmpty()
                .allMatch(dependency -> {
                    String origin = topLevelPackage(dependency.getOriginClass());
                    String target = topLevelPackage(dependency.getTargetClass());
                    return origin.equals(target) || rowOf(origin) < rowOf(target);
                });
    }

    @Test
    void theSourceAndTheTestsHaveNoOtherTopLevelPackage() {
        List<String> packages = ROWS.stream().flatMap(Set::stream).toList();

        assertThat(foldersIn("src/main/java/io/quorate")).containsExactlyInAnyOrderElementsOf(packages);
        assertThat(foldersIn("src/test/java/io/quorate"))
                .filteredOn(name -> !packages.contains(name))
                .containsExactlyInAnyOrder("bench", "mutation", "sim");
    }

    private static List<String> foldersIn(String folder) {
        return Stream.of(new File(folder).listFiles(File::isDirectory))
                .map(File::getName)
                .toList();
    }

    private static String topLevelPackage(JavaClass type) {
        return type.getPackageName().split("\\.")[2];
    }

    private static int rowOf(String name) {
        return IntStream.range(0, ROWS.size())
                .filter(row -> ROWS.get(row).contains(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("move " + name + " into one of " + ROWS));
    }

    @Test
    void eachLayerImportsOnlyItsAllowedLayers() {
        Set<String> violations = new TreeSet<>();
        for (JavaClass origin : classes) {
            String layer = layerOf(origin.getPackageName());
            for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
                String target = layerOf(dependency.getTargetClass().getPackageName());
                if (!target.isEmpty() && !target.equals(layer) && !isAllowed(layer, target)) {
                    violations.add(layer + " must not import " + target + ": " + origin.getName() + " -> "
                            + dependency.getTargetClass().getName());
                }
            }
        }
        assertThat(violations).isEmpty();
    }

    private static boolean isAllowed(String layer, String target) {
        if (WIRING_LAYERS.contains(layer)
                || target.equals("base.text")
                || (target.equals("base.regex")
                        && !Set.of("client", "cli", "jdbc").contains(layer))) {
            return true;
        }
        if (COMMON_PACKAGES.contains(target) && !COMMON_PACKAGES.contains(layer)) {
            return !Set.of("client", "cli", "jdbc", "consensus.raft.core").contains(layer);
        }
        return ALLOWED_IMPORTS.getOrDefault(layer, Set.of()).contains(target);
    }

    private static String layerOf(String packageName) {
        if (!packageName.startsWith("io.quorate.")) {
            return "";
        }
        String name = packageName.substring("io.quorate.".length());
        while (name.contains(".") && !ALLOWED_IMPORTS.containsKey(name)) {
            name = name.substring(0, name.lastIndexOf('.'));
        }
        return name;
    }

    @Test
    void packagesAreFreeOfCycles() {
        SlicesRuleDefinition.slices()
                .matching("io.quorate.(**)")
                .should()
                .beFreeOfCycles()
                .check(classes);
    }

    @Test
    void serverJarNeedsNoDemoCode() {
        String[] demoPackages = {"io.quorate.demo..", "io.quorate.jdbc.."};
        noClasses()
                .that()
                .resideOutsideOfPackages(demoPackages)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(demoPackages)
                .check(classes);
    }

    @Test
    void servicesDoNotDependOnAkkaHttp() {
        noClasses()
                .that()
                .resideInAPackage("io.quorate.service..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("akka.http..")
                .check(classes);
    }

    @Test
    void pureLayersUseNoClockRandomnessOrIo() {
        for (String layer : PURE_LAYERS) {
            noClasses()
                    .that()
                    .resideInAPackage("io.quorate." + layer + "..")
                    .should()
                    .callMethod(java.time.Instant.class, "now")
                    .orShould()
                    .callMethod(Math.class, "random")
                    .orShould()
                    .callMethod(System.class, "currentTimeMillis")
                    .orShould()
                    .callMethod(System.class, "nanoTime")
                    .orShould()
                    .accessClassesThat()
                    .resideInAnyPackage(
                            "java.sql..",
                            "java.net..",
                            "java.nio.file..",
                            "org.slf4j..",
                            "akka..",
                            "io.quorate.base.concurrent..",
                            "io.quorate.base.tls..")
                    .allowEmptyShould(true)
                    .check(classes);
        }
    }

    /** The simulation can only control what goes through {@code Tasks} and {@code Mailbox}. */
    @Test
    void theControlPlaneUsesNoRealTimeThreadsOrAkka() {
        Set<String> forbiddenCalls = Set.of(
                "System.nanoTime",
                "System.currentTimeMillis",
                "Instant.now",
                "InstantSource.system",
                "UUID.randomUUID",
                "Thread.sleep",
                "Thread.start",
                "LockSupport.parkNanos",
                "CountDownLatch.await",
                "CompletableFuture.delayedExecutor",
                "CompletableFuture.orTimeout",
                "CompletableFuture.completeOnTimeout",
                "CompletableFuture.join",
                "CompletableFuture.get",
                "ThreadTasks.<init>");
        Pattern controlPlanePackages = Pattern.compile(
                "io\\.quorate\\.(control\\.diagnose\\.supervision(\\.isolation)?|(control\\.act\\.recovery\\.run|control\\.act\\.reconcile|control\\.act\\.operations|control\\.act\\.jobs)(\\..+)?)");
        assertThat(classes.stream()
                        .filter(type -> controlPlanePackages
                                .matcher(type.getPackageName())
                                .matches())
                        .flatMap(type -> type.getAccessesFromSelf().stream()))
                .isNotEmpty()
                .filteredOn(access -> access.getTargetOwner().getName().startsWith("akka.")
                        || forbiddenCalls.contains(access.getTargetOwner().getSimpleName() + "." + access.getName()))
                .isEmpty();
    }

    @Test
    void adaptersAndClientsUseNoAkka() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.quorate.adapters.mysql..",
                        "io.quorate.adapters.kv..",
                        "io.quorate.adapters.hooks..",
                        "io.quorate.demo.sandbox..",
                        "io.quorate.service.api..",
                        "io.quorate.client..",
                        "io.quorate.cli..")
                .should()
                .accessClassesThat()
                .resideInAPackage("akka..")
                .allowEmptyShould(true)
                .check(classes);
    }
}
