package io.leasehold.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class DashboardTest {

  /** A range query shows a series after it has ended, and Grafana's default colour is green. */
  @Test
  void statPanelsShowCurrentValuesAndMarkMissingData() throws IOException {
    JsonNode dashboard = new ObjectMapper().readTree(new File("../docs/grafana-dashboard.json"));

    assertThat(dashboard.path("panels"))
        .filteredOn(panel -> panel.path("type").asText().equals("stat"))
        .isNotEmpty()
        .allSatisfy(panel -> {
          assertThat(panel.findValuesAsText("instant")).containsOnly("true");
          assertThat(panel.findValuesAsText("range")).containsOnly("false");
          JsonNode missing = panel.at("/fieldConfig/defaults/mappings/0/options");
          assertThat(missing.path("match").asText()).isEqualTo("null+nan");
          assertThat(missing.at("/result/color").asText()).isIn("red", "text");
        });
  }
}
