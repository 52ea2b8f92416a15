package io.raftlite.endtoend;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The README or a guide, parsed for tests: its code blocks, shell commands and expected output. */
final class Readme {
    private static final Pattern BLOCK =
            Pattern.compile("^ *```(\\w+)\\n(.*?)^ *```$", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\"([^\"]*)\"|(\\S+)");
    private static final Pattern PLAIN_CLIENT_CALL =
            Pattern.compile("raft-client( +([\\w.,:/=-]+|'[^'\\n#]*'|\"[^\"$`\\\\\\n#]*\"))+( +# .*)?\\n?");
    private static final Pattern CLASS = Pattern.compile("public class (\\w+)");
    private static final Pattern MAVEN = Pattern.compile("(?<=^|`)mvn [^`#&\\n]+", Pattern.MULTILINE);
    private static final String PRINTS = " prints ";
    private static final int FIRST_PORT = 5000;
    private static final Pattern PORT = Pattern.compile("\\b500\\d\\b");

    /** A line of a shell block: its words, and what it prints if the comment behind it says so. */
    record Line(List<String> words, Optional<String> prints) {
        boolean starts(String program) {
            return words.stream().anyMatch(word -> word.endsWith(program));
        }
    }

    /** A Java class, and what it prints. */
    record Program(String name, String source, String prints) {}

    private final String text;

    private Readme(String text) {
        this.text = text;
    }

    static Readme read() throws IOException {
        return read("README.md");
    }

    /** Reads files of this project as one text. */
    static Readme read(String... paths) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String path : paths) {
            text.append(Files.readString(Jars.root().resolve(path)));
        }
        return new Readme(text.toString());
    }

    /** Reads the README and all pages of the manual. */
    static List<Readme> all() throws IOException {
        List<Readme> pages = new ArrayList<>(List.of(read()));
        try (Stream<Path> files = Files.walk(Jars.root().resolve("raft-node/docs"))) {
            for (Path page : files.filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList()) {
                pages.add(read(page.toString()));
            }
        }
        return pages;
    }

    /** Returns the text below a heading, up to the next one of the same level or above. */
    Readme section(String heading) {
        Matcher found =
                Pattern.compile("\n(##+) " + Pattern.quote(heading) + "\n").matcher(text);
        if (!found.find()) {
            throw new IllegalArgumentException("no heading " + heading);
        }
        return new Readme(
                text.substring(found.end()).split("\n#{2," + found.group(1).length() + "} ", -1)[0]);
    }

    /** Returns the same text with other ports for 5000 and those that follow. */
    Readme onPorts(List<Integer> ports) {
        return new Readme(onPorts(text, ports));
    }

    static String onPorts(String text, List<Integer> ports) {
        // In one pass: a new port may itself look like one that is replaced.
        return PORT.matcher(text).replaceAll(port -> {
            int offset = Integer.parseInt(port.group()) - FIRST_PORT;
            return offset < ports.size() ? String.valueOf(ports.get(offset)) : port.group();
        });
    }

    String text() {
        return text;
    }

    List<String> blocks(String language) {
        List<String> blocks = new ArrayList<>();
        Matcher matcher = BLOCK.matcher(text);
        while (matcher.find()) {
            if (matcher.group(1).equals(language)) {
                blocks.add(matcher.group(2));
            }
        }
        return blocks;
    }

    /** Returns the commands of Maven as they are printed, in blocks and in sentences, without their comments. */
    List<String> mavenCommands() {
        return MAVEN.matcher(text)
                .results()
                .map(command -> command.group().strip())
                .toList();
    }

    /** Returns all lines of all shell blocks, without the build by Maven. */
    List<Line> shellLines() {
        return blocks("sh").stream()
                .flatMap(String::lines)
                .map(line -> line.contains("&&") ? line.substring(line.indexOf("&&") + 2) : line)
                .filter(line -> !line.isBlank() && !line.strip().startsWith("mvn "))
                .map(Readme::line)
                .toList();
    }

    /** Returns the arguments of a line that only calls {@code raft-client}; empty if it needs a shell. */
    static Optional<List<String>> clientArguments(String line) {
        if (!PLAIN_CLIENT_CALL.matcher(line).matches()) {
            return Optional.empty();
        }
        List<String> words = line(line.strip()).words();
        return Optional.of(words.subList(1, words.size()));
    }

    private static Line line(String text) {
        int comment = text.indexOf(" # ");
        String command = comment < 0 ? text : text.substring(0, comment);
        List<String> words = new ArrayList<>();
        Matcher matcher = WORD.matcher(command);
        while (matcher.find()) {
            String quoted = matcher.group(1) != null ? matcher.group(1) : matcher.group(2);
            words.add(quoted != null ? quoted : matcher.group(3));
        }
        return new Line(List.copyOf(words), comment < 0 ? Optional.empty() : printed(text.substring(comment)));
    }

    private static Optional<String> printed(String comment) {
        int prints = comment.indexOf(PRINTS);
        return prints < 0
                ? Optional.empty()
                : Optional.of(comment.substring(prints + PRINTS.length()).strip());
    }

    List<Program> programs() {
        return blocks("java").stream().map(Readme::program).toList();
    }

    private static Program program(String source) {
        Matcher name = CLASS.matcher(source);
        Optional<String> prints = source.lines()
                .filter(line -> line.contains("// prints "))
                .findFirst()
                .flatMap(Readme::printed);
        if (!name.find() || prints.isEmpty()) {
            throw new IllegalArgumentException("no public class, or no word on what it prints:\n" + source);
        }
        return new Program(name.group(1), source, prints.get());
    }
}
