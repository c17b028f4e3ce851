import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.table.gateway.SqlGateway;
import org.apache.flink.table.gateway.service.context.DefaultContext;
import org.apache.flink.table.gateway.service.session.SessionManager;

/** Runs a Flink cluster and its SQL gateway in one JVM until standard input ends. Each argument is KEY=VALUE. */
public class LocalFlink {
  public static void main(String[] args) throws Exception {
    Map<String, String> settings = new HashMap<>();
    for (String arg : args) settings.put(arg.split("=", 2)[0], arg.split("=", 2)[1]);
    Configuration config = Configuration.fromMap(settings);
    new MiniCluster(new MiniClusterConfiguration.Builder().setConfiguration(config).build()).start();
    new SqlGateway(config, SessionManager.create(new DefaultContext(config, List.of()))).start();
    System.out.println("ready");
    while (System.in.read() >= 0) {}
    Runtime.getRuntime().halt(0);
  }
}
