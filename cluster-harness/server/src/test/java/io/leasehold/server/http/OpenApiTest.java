package io.leasehold.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.leasehold.LeaseEvent;
import io.leasehold.server.http.OpenApi.Operation;
import io.leasehold.server.wire.Wire;
import io.leasehold.store.StoreStatus;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Compares the routes, fields and access rules in docs/openapi.yaml with the server's. */
final class OpenApiTest {

  /** The records that only the command line prints, with those nested in them. */
  private static final Set<String> NOT_SERVED =
      Set.of("JobRow", "MemberReport", "NodeView", "SeenEvent");

  private static final Map<String, String> RENAMED =
      Map.of(
          "HoldAnswer",
          "AcquireResult",
          "QueuedAnswer",
          "AcquireResult",
          "HandleView",
          "OwnerView",
          "SnapshotAnswer",
          "Snapshot",
          "ToleranceView",
          "Status");

  @AutoClose private static final HttpNodes NODES = new HttpNodes();
  private static OpenApi api;

  @BeforeAll
  static void read() throws IOException {
    api = new OpenApi();
  }

  @Test
  void describesExactlyTheRoutes() {
    assertThat(api.operations())
        .map(operation -> operation.method() + " " + operation.pathWith("{}"))
        .containsExactlyInAnyOrderElementsOf(NODES.routes());
  }

  /** Covers the optional fields that no sample response has. */
  @Test
  void describesExactlyTheFieldsOfResponses() {
    Map<String, Set<String>> fields = new TreeMap<>();
    for (JavaClass type : new ClassFileImporter().importPackagesOf(Wire.class)) {
      String name = type.getSimpleName();
      String outer = type.getEnclosingClass().orElse(type).getSimpleName();
      if (type.isRecord() && !NOT_SERVED.contains(name) && !NOT_SERVED.contains(outer)) {
        String schema =
            RENAMED.getOrDefault(name, name.replaceAll("View|Row", "").replace("Answer", "Result"));
        for (RecordComponent field : type.reflect().getRecordComponents()) {
          if (!field.getAccessor().isAnnotationPresent(JsonUnwrapped.class)) {
            fields.computeIfAbsent(schema, _ -> new TreeSet<>()).add(field.getName());
          }
        }
      }
    }

    assertThat(fields)
        .isNotEmpty()
        .allSatisfy((schema, names) ->
            assertThat(api.keys("/components/schemas/" + schema + "/properties"))
                .containsExactlyInAnyOrderElementsOf(names));
  }

  @Test
  void describesEveryKindOfEventAndRole() throws IOException {
    for (LeaseEvent.Kind kind : LeaseEvent.Kind.values()) {
      api.assertValid(
          "/components/schemas/Event/properties/event",
          Wire.text(kind.name().toLowerCase(Locale.ROOT).replace('_', '-')));
    }
    for (StoreStatus.Role role : StoreStatus.Role.values()) {
      api.assertValid("/components/schemas/Status/properties/role", Wire.text(role));
    }
  }

  @Test
  void describesExactlyTheParametersAndFieldsOfRequests() {
    for (Operation operation : api.operations()) {
      String method = operation.method().replace("HEAD", "GET");
      List<String> parameters = new ArrayList<>();
      for (int i = 0; i < api.document.at(operation.pointer() + "/parameters").size(); i++) {
        parameters.add(
            api.document
                .at(api.resolve(operation.pointer() + "/parameters/" + i) + "/name")
                .asString());
      }
      assertThat(accepted(method, operation.pathWith("a") + "?unknown=1", ""))
          .as("%s", operation)
          .containsExactlyInAnyOrderElementsOf(parameters);
      if (method.equals("POST")) {
        assertThat(accepted(method, operation.pathWith("a"), "{\"unknown\":1}"))
            .as("%s", operation)
            .containsExactlyInAnyOrderElementsOf(
                api.keys(api.requestSchema(operation) + "/properties"));
      }
    }
  }

  /** Returns a route's parameter or field names, as listed in its error for an unknown one. */
  private static List<String> accepted(String method, String path, String body) {
    Matcher names =
        Pattern.compile("one of \\[(.*)]").matcher(NODES.send("n1", method, path, body).body());
    return names.find() ? List.of(names.group(1).split(", ", -1)) : List.of();
  }

  @Test
  void everyRouteNeedsTheTokenAsDescribed() throws IOException {
    HttpAccess access = HttpAccess.of(HttpNodes.ANY_PORT, Optional.of("0123456789abcdef"));
    NODES.startApi("open", access.withOpenReads());
    NODES.startApi("protected", access);
    Set<String> alwaysOpen = new TreeSet<>();

    for (Operation operation : api.operations()) {
      JsonNode security = api.document.at(operation.pointer() + "/security");
      boolean isOpen = security.isArray() && security.isEmpty();
      assertThat(needsToken("open", operation))
          .as("%s", operation)
          .isEqualTo(security.isMissingNode());
      assertThat(needsToken("protected", operation)).as("%s", operation).isEqualTo(!isOpen);
      if (isOpen) {
        alwaysOpen.add(operation.path());
      }
    }

    assertThat(alwaysOpen).containsExactly("/health", "/live", "/metrics");
  }

  /** The unknown parameter keeps an admitted request from having an effect. */
  private static boolean needsToken(String node, Operation operation) throws IOException {
    HttpResponse<String> response =
        NODES.send(node, operation.method(), operation.pathWith("health") + "?unknown=1", "");
    api.assertResponse(
        api.response(operation, response.statusCode()), response.headers(), response.body());
    return response.statusCode() == 401;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'acquired':true,'extra':1}",
        "{'acquired':'yes'}",
        "{}",
        "{'acquired':false,'holder':{'owner':'a','node':'n','extra':1}}"
      })
  void validationRejectsAnUndescribedResponse(String json) {
    assertThatThrownBy(
            () -> api.assertValid("/components/schemas/AcquireResult", json.replace('\'', '"')))
        .isInstanceOf(AssertionError.class);
  }
}
