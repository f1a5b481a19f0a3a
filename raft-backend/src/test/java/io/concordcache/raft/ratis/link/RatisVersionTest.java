package io.concordcache.raft.ratis.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.List;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;

/** The start-up check and the BOM agree with the Ratis jars of this build. */
class RatisVersionTest {
    private static final List<String> ON_CLASS_PATH = Pattern.compile("(ratis-[a-z-]+)-[\\d.]+\\.jar")
            .matcher(System.getProperty("java.class.path"))
            .results()
            .map(jar -> jar.group(1))
            .toList();

    @Test
    void theCheckCoversEveryRatisJar() {
        assertThat(ON_CLASS_PATH)
                .filteredOn(artifact -> !artifact.equals("ratis-thirdparty-misc"))
                .containsExactlyInAnyOrderElementsOf(RatisVersion.ARTIFACTS)
                .extracting(RatisVersion::versionOf)
                .containsOnly(RatisVersion.REQUIRED);
    }

    @Test
    void theBomManagesEveryRatisJar() throws Exception {
        Document bom =
                DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new File("../release/bom/pom.xml"));
        XPath xpath = XPathFactory.newInstance().newXPath();
        assertThat(ON_CLASS_PATH).isNotEmpty().allSatisfy(artifact -> {
            String reference = xpath.evaluate("//dependency[artifactId='" + artifact + "']/version", bom);
            String version = xpath.evaluate("//properties/*[concat('${', name(), '}')='" + reference + "']", bom);
            assertThat(version).as(artifact).isEqualTo(RatisVersion.versionOf(artifact));
        });
    }
}
