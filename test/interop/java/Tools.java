import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
// The Exit class is in the first of these packages up to Kafka 4.3, and in the second since 4.4.
import org.apache.kafka.common.utils.*;
import org.apache.kafka.common.utils.internals.*;

/**
 * Runs Kafka's command-line tools sequentially in one process, because starting a JVM for each would dominate the run
 * time. Each input line has the tool's standard input, class and arguments. The response is a line with its exit code,
 * standard output and standard error. Everything except the exit code is Base64-encoded.
 */
public class Tools {
    /** The shutdown hooks that a tool has registered. */
    private static final List<Runnable> hooks = new ArrayList<>();

    /**
     * Stops a tool but not the process. Some tools catch this and exit again, so only the first exit code is used.
     */
    private static class Ended extends Error {
        Ended() {
            super("", null, false, false);
        }

        @Override
        public void printStackTrace() {}
    }

    private static volatile Integer code;

    private static void end(int wanted) {
        if (code == null) code = wanted;
        throw new Ended();
    }

    public static void main(String[] args) throws Exception {
        PrintStream answers = System.out;
        Exit.setExitProcedure((wanted, message) -> end(wanted));
        Exit.setHaltProcedure((wanted, message) -> end(wanted));
        Exit.setShutdownHookAdder((name, hook) -> hooks.add(hook));
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            byte[][] words = Arrays.stream(command.split(" ", -1)).map(Base64.getDecoder()::decode).toArray(byte[][]::new);
            ByteArrayOutputStream output = new ByteArrayOutputStream(), errors = new ByteArrayOutputStream();
            System.setIn(new ByteArrayInputStream(words[0]));
            System.setOut(new PrintStream(output, true));
            System.setErr(new PrintStream(errors, true));
            int ended = run(Arrays.stream(words).skip(1).map(String::new).toArray(String[]::new));
            answers.println(ended + " " + encoded(output) + " " + encoded(errors));
        }
        Runtime.getRuntime().halt(0);
    }

    private static String encoded(ByteArrayOutputStream bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static int run(String[] words) throws Exception {
        code = null;
        hooks.clear();
        var main = Class.forName(words[0]).getDeclaredMethod("main", String[].class);
        main.setAccessible(true);
        try {
            main.invoke(null, (Object) Arrays.copyOfRange(words, 1, words.length));
            // The tool's threads keep running, as they would in its own process. kafka-replica-verification relies on
            // this.
            if (code == null) return 0;
        } catch (InvocationTargetException failure) {
            if (!(failure.getCause() instanceof Ended)) {
                failure.getCause().printStackTrace();
                return 1;
            }
        }
        for (Runnable hook : List.copyOf(hooks)) hook.run();
        return code;
    }
}
