namespace Barnabas.Protocol;

/// <summary>A response of the share coordinator.</summary>
public interface IShareStateResponse<TTopic>
{
    List<TTopic> Results { get; }
}
