namespace Barnabas.Protocol;

/// <summary>A request to the share coordinator.</summary>
public interface IShareStateRequest<TTopic>
{
    string GroupId { get; set; }

    List<TTopic> Topics { get; }
}
