/*
 * Starts an unchanged Cassandra, with two additions.
 *
 * It advertises the port of its proxy. No setting does that, and link faults need it because all
 * nodes share one IP address.
 * It has the virtual keyspace `lab`. A query there takes a millisecond, and nodetool a second.
 */
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.cassandra.cql3.QueryProcessor;
import org.apache.cassandra.cql3.UntypedResultSet;
import org.apache.cassandra.db.ColumnFamilyStore;
import org.apache.cassandra.db.DecoratedKey;
import org.apache.cassandra.db.Keyspace;
import org.apache.cassandra.db.marshal.BooleanType;
import org.apache.cassandra.db.marshal.UTF8Type;
import org.apache.cassandra.db.virtual.AbstractMutableVirtualTable;
import org.apache.cassandra.db.virtual.AbstractVirtualTable;
import org.apache.cassandra.db.virtual.SimpleDataSet;
import org.apache.cassandra.db.virtual.VirtualKeyspace;
import org.apache.cassandra.db.virtual.VirtualKeyspaceRegistry;
import org.apache.cassandra.dht.LocalPartitioner;
import org.apache.cassandra.exceptions.InvalidRequestException;
import org.apache.cassandra.gms.FailureDetector;
import org.apache.cassandra.locator.InetAddressAndPort;
import org.apache.cassandra.locator.TokenMetadata;
import org.apache.cassandra.schema.Schema;
import org.apache.cassandra.schema.TableMetadata;
import org.apache.cassandra.service.CassandraDaemon;
import org.apache.cassandra.service.StorageService;
import org.apache.cassandra.utils.FBUtilities;

public class LabNode extends CassandraDaemon {
  private static final UTF8Type TEXT = UTF8Type.instance;

  public static void main(String[] args) {
    FBUtilities.setBroadcastInetAddressAndPort(addressOf(System.getProperty("lab.address")));
    new LabNode().activate();
  }

  @Override
  public void setupVirtualKeyspaces() {
    super.setupVirtualKeyspaces();
    VirtualKeyspaceRegistry.instance.register(new VirtualKeyspace("lab", List.of(new Ring(), new LocalRows(), new Triggers())));
  }

  /** Accepts only numeric addresses in this node's own subnet, so no name is ever looked up. */
  private static InetAddressAndPort addressOf(String text) {
    String own = System.getProperty("lab.address");
    String subnet = own.substring(0, own.lastIndexOf('.') + 1);
    try {
      if (!text.matches(Pattern.quote(subnet) + "\\d{1,2}:\\d+")) throw new UnknownHostException();
      return InetAddressAndPort.getByName(text);
    } catch (UnknownHostException error) {
      throw new InvalidRequestException("\"" + text + "\" is no address of a node: lab.ring lists them");
    }
  }

  private static TableMetadata.Builder table(String name, String key) {
    return TableMetadata.builder("lab", name)
        .kind(TableMetadata.Kind.VIRTUAL)
        .partitioner(new LocalPartitioner(TEXT))
        .addPartitionKeyColumn(key, TEXT);
  }

  private static TableMetadata tableNamed(String name) {
    String[] parts = name.split("\\.");
    TableMetadata table = parts.length == 2 ? Schema.instance.getTableMetadata(parts[0], parts[1]) : null;
    if (table == null) throw new InvalidRequestException("there is no table \"" + name + "\": name one as keyspace.table");
    return table;
  }

  /** The information of nodetool status. */
  static class Ring extends AbstractVirtualTable {
    Ring() {
      super(table("ring", "address")
          .addRegularColumn("host_id", TEXT)
          .addRegularColumn("state", TEXT)
          .addRegularColumn("up", BooleanType.instance)
          .build());
    }

    @Override
    public DataSet data() {
      TokenMetadata ring = StorageService.instance.getTokenMetadata();
      Set<InetAddressAndPort> members = new HashSet<>(ring.getNormalAndBootstrappingTokenToEndpointMap().values());
      SimpleDataSet rows = new SimpleDataSet(metadata());
      for (InetAddressAndPort member : members) {
        rows.row(member.getHostAddressAndPort())
            .column("host_id", String.valueOf(ring.getHostId(member)))
            .column("state", !ring.isMember(member) ? "joining" : ring.isLeaving(member) ? "leaving" : "normal")
            .column("up", FailureDetector.instance.isAlive(member));
      }
      return rows;
    }
  }

  /** The live rows of a table on this node, owned or not. Reading them triggers no repair. */
  static class LocalRows extends AbstractVirtualTable {
    LocalRows() {
      super(table("held", "name").addClusteringColumn("content", TEXT).build());
    }

    @Override
    public DataSet data() {
      throw new InvalidRequestException("lab.held needs WHERE name = 'keyspace.table'");
    }

    @Override
    public DataSet data(DecoratedKey key) {
      String name = TEXT.compose(key.getKey());
      SimpleDataSet rows = new SimpleDataSet(metadata());
      for (UntypedResultSet.Row row : QueryProcessor.executeOnceInternal("SELECT JSON * FROM " + tableNamed(name)))
        rows.row(name, row.getString("[json]"));
      return rows;
    }
  }

  /** Writing a row here triggers an action that Cassandra would otherwise take later. */
  static class Triggers extends AbstractMutableVirtualTable {
    Triggers() {
      super(table("triggers", "action").addRegularColumn("target", TEXT).build());
    }

    @Override
    public DataSet data() {
      return new SimpleDataSet(metadata());
    }

    @Override
    protected void applyColumnUpdate(ColumnValues key, ColumnValues clustering, Optional<ColumnValue> column) {
      String action = key.value(0);
      String target = column.orElseThrow().value();
      switch (action) {
        case "convict" -> FailureDetector.instance.forceConviction(addressOf(target));
        case "compact" -> {
          ColumnFamilyStore store = Keyspace.openAndGetStore(tableNamed(target));
          store.forceBlockingFlush(ColumnFamilyStore.FlushReason.USER_FORCED);
          store.forceMajorCompaction();
        }
        default -> throw new InvalidRequestException("there is no action \"" + action + "\": there are convict, compact");
      }
    }
  }
}
