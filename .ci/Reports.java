import java.io.File;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Sums up the XML reports of Maven's tests, and names each test that failed, was skipped, or passed only when it was
 * repeated. Ends with 1 if there is such a test, or if none ran.
 */
public class Reports {
    private static final int SHOWN = 300;
    private static final int SLOWEST = 10;

    public static void main(String[] files) throws Exception {
        int tests = 0;
        Map<String, Double> seconds = new HashMap<>();
        List<String> failed = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        List<String> flaky = new ArrayList<>();
        for (String file : files) {
            NodeList cases = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(new File(file))
                    .getElementsByTagName("testcase");
            for (int i = 0; i < cases.getLength(); i++, tests++) {
                Element test = (Element) cases.item(i);
                String name = test.getAttribute("classname") + "." + test.getAttribute("name");
                if (test.hasAttribute("time")) {
                    String type = test.getAttribute("classname").replaceAll(".*\\.|\\$.*", "");
                    seconds.merge(type, Double.valueOf(test.getAttribute("time").replace(",", "")), Double::sum);
                }
                if (has(test, "failure") || has(test, "error")) {
                    failed.add(name + cause(test, "failure", "error"));
                } else if (has(test, "skipped")) {
                    skipped.add(name);
                } else if (has(test, "flakyFailure") || has(test, "flakyError")) {
                    flaky.add(name + cause(test, "flakyFailure", "flakyError"));
                }
            }
        }
        System.out.println(tests + " tests, " + failed.size() + " failed, " + skipped.size() + " skipped, "
                + flaky.size() + " flaky");
        System.out.println(seconds.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(SLOWEST)
                .map(type -> type.getKey() + " " + Math.round(type.getValue()) + " s")
                .collect(Collectors.joining(", ", "   slowest: ", "")));
        failed.forEach(name -> System.out.println("   FAILED  " + name));
        skipped.forEach(name -> System.out.println("   SKIPPED " + name));
        flaky.forEach(name -> System.out.println("   FLAKY   " + name));
        System.exit(tests > 0 && failed.isEmpty() && skipped.isEmpty() && flaky.isEmpty() ? 0 : 1);
    }

    /** Returns the beginning and the end of the message, and the first lines of this project in the stack trace. */
    private static String cause(Element test, String failure, String error) {
        String trace = test.getElementsByTagName(has(test, failure) ? failure : error)
                .item(0)
                .getTextContent();
        String message = trace.split("\\n\\s+at ", 2)[0].strip().replaceAll("\\s+", " ");
        if (message.length() > 2 * SHOWN) {
            message = message.substring(0, SHOWN) + " ... " + message.substring(message.length() - SHOWN);
        }
        return Stream.concat(
                        Stream.of(message),
                        trace.lines()
                                .map(String::strip)
                                .filter(line -> line.startsWith("at dev.handover"))
                                .filter(line -> !line.startsWith("at dev.handover.Await.")) // the same for each wait
                                .limit(3))
                .map(line -> "\n           " + line)
                .collect(Collectors.joining());
    }

    private static boolean has(Element test, String child) {
        return test.getElementsByTagName(child).getLength() > 0;
    }
}
