namespace Barnabas.Broker;

/// <summary>Events of the delivery to share groups, for the operator. The texts may contain text of clients.</summary>
public interface IShareDeliveryEvents
{
    /// <summary>This broker begins to deliver a partition to a share group.</summary>
    void ShareDeliveryChanged(string what)
    {
    }

    /// <summary>State cannot be read or stored, or dead letters cannot be written.</summary>
    void ShareDeliveryProblem(string what)
    {
    }
}
